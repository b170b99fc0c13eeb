/**
 * Reports whether a descriptor is a terminal. Node's isatty loads the networking code, which adds a tenth to the run
 * time of a short command, so files, pipes and the null device are ruled out first.
 */
export function isTerminal(descriptor: number): boolean {
  return isOtherDevice(descriptor) && process.getBuiltinModule('node:tty').isatty(descriptor);
}

/** Returns true for terminals and for a few other character devices. */
function isOtherDevice(descriptor: number): boolean {
  if (process.platform === 'win32') return true;
  const { fstatSync, statSync } = process.getBuiltinModule('node:fs');
  try {
    const stats = fstatSync(descriptor);
    return stats.isCharacterDevice() && stats.rdev !== statSync('/dev/null').rdev;
  } catch {
    // The descriptor is closed, or this system has no null device. Let isatty decide.
    return true;
  }
}
