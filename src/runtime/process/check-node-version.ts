/**
 * Imported for its side effect by the library entry points: reports an unsupported Node version immediately, instead of
 * failing later with a TypeError. 22.15 added zstd, which is the last API that the library needs; the commands need 22.16.
 */
const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);

if (major < 22 || (major === 22 && minor < 15)) {
  throw new Error(
    `kts needs Node.js 22.16 or newer; this is ${process.version} (${process.execPath}). Get one from nodejs.org, or for this project alone: npm install node@24`,
  );
}
