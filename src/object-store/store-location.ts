/** Where a store is, and how to reach it. */

export interface DirectoryLocation {
  readonly kind: 'directory';
  readonly path: string;
  /** Prepended to every key as it is. */
  readonly prefix: string;
}

/** An absent value comes from the usual sources of AWS's tools. */
export interface S3Location {
  readonly kind: 's3';
  readonly bucket: string;
  /** Prepended to every key as it is. */
  readonly prefix: string;
  readonly region?: string | undefined;
  /** The URL of a compatible service. */
  readonly endpoint?: string | undefined;
  /** Whether the bucket is part of the path instead of the host name. */
  readonly isPathStyle?: boolean | undefined;
  readonly credentials?: { readonly accessKeyId: string; readonly secretAccessKey: string } | undefined;
}

export type StoreLocation = DirectoryLocation | S3Location;
