/** The thread that reads and encodes the lines of a large input. */
import { writePieces } from '../../runtime/terminal/piece-writer.ts';
import { LineEncoder, type LineEncoding } from './line-encoder.ts';

writePieces<LineEncoding>((writer) => new LineEncoder(writer).run());
