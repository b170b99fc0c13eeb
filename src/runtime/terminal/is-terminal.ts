/**
 * Whether a descriptor is a terminal. Node's own answer loads its network code, which takes a tenth of what a short command
 * takes; files, pipes and the null device are told apart without it.
 */
export function isTerminal(descriptor: number): boolean {
  return isOtherDevice(descriptor) && process.getBuiltinModule('node:tty').isatty(descriptor);
}

/** True for terminals, and for few devices beside them. */
function isOtherDevice(descriptor: number): boolean {
  if (process.platform === 'win32') return true;
  const { fstatSync, statSync } = process.getBuiltinModule('node:fs');
  try {
    const stats = fstatSync(descriptor);
    return stats.isCharacterDevice() && stats.rdev !== statSync('/dev/null').rdev;
  } catch {
    // The descriptor is closed, or this system has no null device, and Node tells more.
    return true;
  }
}
