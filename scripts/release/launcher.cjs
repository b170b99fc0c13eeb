// The main script of the single executable. The executable carries the package as one compressed asset. The first run
// unpacks it into the user's cache, and every run then starts bin/kts.js from there. Worker threads, native codecs and
// V8's compile cache all need real files, and this way they work exactly as they do in the package.
//
// Only built-in modules can be required here. scripts/build-executable.ts describes the assets.
const fs = require('node:fs');
const { createRequire } = require('node:module');
const path = require('node:path');
const sea = require('node:sea');

const { name, folders } = JSON.parse(sea.getAsset('manifest', 'utf8'));
const user = process.geteuid?.();

function cacheDirectory() {
  const { XDG_CACHE_HOME, LOCALAPPDATA } = process.env;
  const base = XDG_CACHE_HOME || (process.platform === 'win32' && LOCALAPPDATA);
  if (base) return path.resolve(base, 'kts', 'executable');
  const home = process.env.HOME || require('node:os').homedir();
  return path.resolve(home, process.platform === 'darwin' ? 'Library/Caches' : '.cache', 'kts', 'executable');
}

/** Other users can write to the temporary directory, so code is loaded from it only if it is this user's alone. */
function temporaryDirectory() {
  const directory = path.join(require('node:os').tmpdir(), `kts-executable-${user ?? 'user'}`);
  fs.mkdirSync(directory, { recursive: true, mode: 0o700 });
  checkPrivate(directory, fs.lstatSync(directory));
  return directory;
}

function checkPrivate(directory, stats) {
  if (user !== undefined && (!stats.isDirectory() || stats.uid !== user || (stats.mode & 0o077) !== 0)) {
    throw new Error(`${directory} is not a private directory of this user`);
  }
}

/** The owner of a parent directory could replace the program, for example with HOME=/tmp or under `sudo -E`. */
function checkOwners(directory) {
  if (user === undefined) return;
  for (let at = directory; at !== path.dirname(at); at = path.dirname(at)) {
    const owner = fs.lstatSync(at, { throwIfNoEntry: false })?.uid ?? user;
    if (owner !== user && owner !== 0) throw new Error(`${at} belongs to another user`);
  }
}

function privateCacheDirectory() {
  const wanted = cacheDirectory();
  // The first check keeps root from creating directories in another user's home.
  checkOwners(wanted);
  fs.mkdirSync(wanted, { recursive: true, mode: 0o700 });
  const directory = fs.realpathSync(wanted);
  checkOwners(directory);
  checkPrivate(directory, fs.lstatSync(directory));
  return directory;
}

/** Returns a value that changes when a file is added to or removed from one of the package's folders. */
function folderState(root) {
  // Cleaners restore a folder's modification time, but they cannot restore its change time.
  return folders.map((folder) => fs.statSync(`${root}/${folder}`, { throwIfNoEntry: false })?.ctimeMs).join();
}

const hasSize = (file, size) => fs.statSync(file, { throwIfNoEntry: false })?.size === size;

/** On Windows, a virus scanner that is reading the new file blocks the rename for a moment. */
function rename(partial, file, size) {
  for (let attempt = 1; ; attempt++) {
    try {
      return fs.renameSync(partial, file);
    } catch (error) {
      // Another process has written the file, and is using it.
      if (hasSize(file, size)) return fs.rmSync(partial, { force: true });
      if (attempt === 200) throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 25);
    }
  }
}

/** A file appears by a rename, because several processes may unpack at the same time. */
function writeFile(file, bytes) {
  const partial = `${file}.${process.pid}-${Math.random().toString(36).slice(2)}`;
  try {
    fs.writeFileSync(partial, bytes);
    rename(partial, file, bytes.length);
  } catch (error) {
    fs.rmSync(partial, { force: true });
    throw error;
  }
}

/** Writes the files that are missing or have the wrong size. Returns false if there were none. */
function restoreFiles(root) {
  let bytes;
  let end = 0;
  for (const [file, size] of JSON.parse(sea.getAsset('index', 'utf8'))) {
    end += size;
    if (hasSize(`${root}/${file}`, size)) continue;
    if (bytes === undefined) {
      bytes = require('node:zlib').zstdDecompressSync(new Uint8Array(sea.getRawAsset('files')));
      for (const folder of folders) fs.mkdirSync(`${root}/${folder}`, { recursive: true });
    }
    writeFile(`${root}/${file}`, bytes.subarray(end - size, end));
  }
  return bytes !== undefined;
}

/**
 * Returns the package's directory, with all of its files. Programs that clean caches delete single files, but checking
 * every file would slow each start. The files are therefore checked only if a folder has changed since the last check.
 */
function unpackInto(directory) {
  const root = path.join(directory, name);
  const stamp = path.join(root, 'verified');
  const state = folderState(root);
  if (hasSize(stamp, state.length) && fs.readFileSync(stamp, 'latin1') === state) return root;
  // Restoring files changes the folders, so the next start records their state.
  const verified = restoreFiles(root) ? '' : state;
  try {
    fs.writeFileSync(stamp, verified);
  } catch {
    // The cache is read-only, so the next start checks the files again.
  }
  return root;
}

function packageRoot() {
  const causes = [];
  for (const directory of [privateCacheDirectory, temporaryDirectory]) {
    try {
      return fs.realpathSync(unpackInto(directory()));
    } catch (error) {
      causes.push(error.message);
    }
  }
  const hint = 'set XDG_CACHE_HOME to a writable directory that you own';
  fs.writeSync(2, `kts: cannot unpack the program (${causes.join('; ')}); ${hint}\n`);
  return process.exit(1);
}

const root = packageRoot();
const first = process.argv[2];
// kts starts itself as it would start Node: with a script before the arguments. See src/runtime/process/executable.ts.
const isChildTask = process.send !== undefined && first?.startsWith(path.join(root, 'dist', path.sep));
const script = isChildTask ? first : path.join(root, 'bin', 'kts.js');
process.argv.splice(1, isChildTask || first === 'kts.js' ? 2 : 1, script);
createRequire(script)(script);
