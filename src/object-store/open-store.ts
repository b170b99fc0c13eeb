/** Opens the store at a location. Only a location in S3 loads the S3 client. */
import type { Runtime } from '../runtime/runtime.ts';
import { DirectoryStore } from './directory-store.ts';
import type { ObjectStore } from './object-store.ts';
import type { StoreLocation } from './store-location.ts';

/** Makes no request, so it succeeds during an outage. `checkStore` finds out whether the store works. */
export async function openObjectStore(location: StoreLocation, runtime: Runtime): Promise<ObjectStore> {
  if (location.kind === 'directory') return new DirectoryStore(location, runtime);
  return new (await import('./s3/s3-store.ts')).S3Store(location, runtime);
}
