/** Errors of the file system while files are read. */
import { EXIT, KtsError } from '../../base/kts-error.ts';
import { javaError } from '../../console/dump/java-error.ts';

/** Calls `read`, and converts its errors to errors that have words for both modes. */
export function readable<T>(path: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    const { code, message, syscall } = error as NodeJS.ErrnoException;
    // What is read may be printed at once, into the pipe of `head` or to a full disk.
    if (syscall === 'write') throw error;
    if (code === 'ENOENT') {
      const exception = 'java.nio.file.NoSuchFileException';
      throw javaError(`there is no file ${path}`, { exception, text: path, exitCode: EXIT.notFound });
    }
    if (code === 'EACCES') {
      const exception = 'java.nio.file.AccessDeniedException';
      throw javaError(`${path} may not be read by this user`, { exception, text: path });
    }
    if (code === undefined || error instanceof KtsError) throw error;
    const text = `java.io.IOException: ${code === 'EISDIR' ? 'Is a directory' : message}`;
    const exception = 'org.apache.kafka.common.KafkaException';
    throw javaError(`${path} cannot be read: ${message}`, { exception, text });
  }
}
