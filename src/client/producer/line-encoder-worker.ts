/** The thread that reads and encodes the lines of a large input. */
import { writeChunks } from '../../runtime/terminal/chunk-writer.ts';
import { LineEncoder, type LineEncoding } from './line-encoder.ts';

writeChunks<LineEncoding>((writer) => new LineEncoder(writer).run());
