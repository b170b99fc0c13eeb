/** Compares the table-based CRC-32C with the native package. Run: node bench/crc32c.ts */

import { crc32c, crc32cWithTables } from '../src/protocol/batch/crc32c.ts';
import { nativeCrc } from '../src/protocol/compression/native.ts';
import { measure, row } from './measure.ts';

const native = nativeCrc();
for (const size of [61, 150, 300, 400, 500, 1000, 4096, 65_536, 1 << 20]) {
  const bytes = Buffer.from(Array.from({ length: size + 21 }, (_, i) => (i * 7919) & 0xff));
  row(
    `tables, ${size} B`,
    measure(() => crc32cWithTables(bytes, 21, bytes.length)),
  );
  if (native !== null)
    row(
      `native, ${size} B`,
      measure(() => native.crc32c(bytes.subarray(21))),
    );
  row(
    `crc32c, ${size} B`,
    measure(() => crc32c(bytes, 21, bytes.length)),
  );
}
