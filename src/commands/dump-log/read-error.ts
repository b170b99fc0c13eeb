/** Converts file system errors that occur while reading files. */
import { EXIT, KtsError } from '../../base/kts-error.ts';
import { javaError } from '../../cli/dump/java-error.ts';

/** Calls `read`, and converts file system errors to errors that have a message for each mode. */
export function withReadErrors<T>(path: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    const { code, message, syscall } = error as NodeJS.ErrnoException;
    // `read` may also print, so write errors, such as a closed pipe or a full disk, are passed on unchanged.
    if (syscall === 'write') throw error;
    if (code === 'ENOENT') {
      const exception = 'java.nio.file.NoSuchFileException';
      throw javaError(`${path} does not exist`, { exception, text: path, exitCode: EXIT.notFound });
    }
    if (code === 'EACCES') {
      const exception = 'java.nio.file.AccessDeniedException';
      throw javaError(`${path} cannot be read: permission denied`, { exception, text: path });
    }
    if (code === undefined || error instanceof KtsError) throw error;
    const text = `java.io.IOException: ${code === 'EISDIR' ? 'Is a directory' : message}`;
    const exception = 'org.apache.kafka.common.KafkaException';
    throw javaError(`${path} cannot be read: ${message}`, { exception, text });
  }
}
