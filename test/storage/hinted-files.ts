/** Files with small write-back steps, which record their hints instead of passing them to the kernel. */
import type { FileHandle, OpenMode } from '../../src/runtime/runtime.ts';
import { FaultyFiles } from './faulty-files.ts';

export const STEP_BYTES = 1024;

export class HintedFiles extends FaultyFiles {
  readonly hints: { readonly path: string; readonly position: number; readonly length: number }[] = [];
  outcome: (path: string) => Promise<void> = async () => {};

  writeBackBytes(): number {
    return STEP_BYTES;
  }

  override openSync(path: string, mode: OpenMode): FileHandle {
    const writeBack = (position: number, length: number): Promise<void> => {
      this.hints.push({ path, position, length });
      return this.outcome(path);
    };
    return Object.assign(super.openSync(path, mode), { writeBack });
  }
}
