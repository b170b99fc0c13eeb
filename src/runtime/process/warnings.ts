/** Emits a library warning. Node prints it to stderr and passes it to the application's `warning` listeners. */
export function emitWarning(message: string): void {
  process.emitWarning(message, 'KtsWarning');
}
