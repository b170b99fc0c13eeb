#!/usr/bin/env node
/*
 * The executable. It handles only what concerns the process itself: the version of Node, closed pipes, signals, printing
 * the final error, and the exit code. The work is done by `start(argv, io)` from dist/start.js, or from the command's
 * own bundle in dist/quick. A checkout that has not been built uses src/entry/start.ts, and KTS_SOURCE=1 forces that.
 *
 * `start` resolves with the exit code. `io` provides:
 *   stdin, stdout, stderr  Node's streams, created on first use because each one costs start-up time
 *   env                    the environment
 *   onStop(stop)           registers `stop(reason)` for signals and EPIPE; returns a function that unregisters it
 *   startWithAllCommands() starts again from dist/start.js; present only in a command's own bundle
 *
 * If no `stop` is registered, a signal exits with 128 + its number. Otherwise the first signal is passed to `stop`, and
 * `start` is expected to finish. One key press that arrives twice (from the terminal and from npm) counts as one
 * signal. A later signal exits immediately.
 *
 * Every version of Node must be able to parse this file, so that an old one can report that it is too old. The file
 * therefore uses no static import, import.meta, top-level await or other recent syntax.
 */
// The first version that enables node:ffi, which Kerberos and zero-copy fetch use.
var MIN_NODE = '26.9';
var SIGNALS = { SIGHUP: 1, SIGINT: 2, SIGTERM: 15, SIGBREAK: 21 };
// npm forwards a signal that the terminal has already delivered. The two arrive within a few milliseconds.
var SAME_SIGNAL_MS = 500;

/** Applies the rule for stdout in src/cli/output.ts to stderr. Strict mode never uses colours. */
function hasColour() {
  var env = process.env;
  return process.stderr.isTTY && !env.KTS_STRICT && !env.NO_COLOR && !env.CI && env.TERM !== 'dumb';
}

var INDENT = '     ';

/** Matches a hint that ends with a command, after an introduction such as `did you mean:`. */
var SUGGESTION = /^((?:did you mean|to .*?):) (.*\bkts .*)$/;

/** Wraps text to the width of the terminal. A suggested command gets a line of its own, so that it can be copied. */
function wrapToTerminal(text) {
  var columns = process.stderr.isTTY && !process.env.KTS_STRICT && process.stderr.columns;
  if (!columns || INDENT.length + text.length <= columns) return text;
  var suggestion = SUGGESTION.exec(text);
  if (suggestion) return wrapToTerminal(suggestion[1]) + '\n' + INDENT + suggestion[2];
  var used = 0;
  return text
    .split(' ')
    .map(function (word, at) {
      var fits = at === 0 || used + 1 + word.length <= columns - INDENT.length;
      used = at > 0 && fits ? used + 1 + word.length : word.length;
      return at === 0 ? word : (fits ? ' ' : '\n' + INDENT) + word;
    })
    .join('');
}

var MAX_MESSAGE_LENGTH = 2000;

/** A message may quote user input. Shortens it if it is huge, and escapes its control characters on a terminal. */
function sanitize(text) {
  var omitted = text.length - MAX_MESSAGE_LENGTH;
  var half = MAX_MESSAGE_LENGTH / 2;
  var short = omitted > 0 ? text.slice(0, half) + ' [' + omitted + ' characters omitted] ' + text.slice(-half) : text;
  if (!process.stderr.isTTY) return short;
  return short.replace(/[\u0000-\u0008\u000b-\u001f\u007f-\u009f]/g, function (character) {
    return '\\x' + ('0' + character.charCodeAt(0).toString(16)).slice(-2);
  });
}

function printLine(text) {
  var name = hasColour() ? '\x1b[31mkts:\x1b[39m ' : 'kts: ';
  process.stderr.write(name + wrapToTerminal(text) + '\n');
}

function tooOld() {
  var running = process.version + ' (' + process.execPath + ')';
  printLine('needs Node.js ' + MIN_NODE + ' or newer; this is ' + running + '; install it from nodejs.org');
  process.exitCode = 1;
}

/** Enables V8's compile cache in the user's cache directory, if there is one. The cache halves the start-up time. */
function enableCompileCache(module) {
  var env = process.env;
  if (env.NODE_COMPILE_CACHE) return;
  var base = env.XDG_CACHE_HOME;
  if (!base && process.platform === 'win32') base = env.LOCALAPPDATA;
  else if (!base && env.HOME) base = env.HOME + (process.platform === 'darwin' ? '/Library/Caches' : '/.cache');
  if (!base) return;
  try {
    module.enableCompileCache(base + '/kts/compiled');
    // Without this, a node that is killed would never write the cache.
    setTimeout(module.flushCompileCache, 5000).unref();
  } catch (_) {
    // Without the cache, start-up is only slower.
  }
}

function exitCodeOf(error) {
  if (error && Number.isInteger(error.exitCode)) return error.exitCode;
  if (error && error.oclif && Number.isInteger(error.oclif.exit)) return error.oclif.exit;
  return 1;
}

function printError(error) {
  if (process.env.KTS_STACK && error && error.stack) return process.stderr.write(error.stack + '\n');
  var message = error && error.message ? error.message : String(error);
  printLine(sanitize(message).replace(/\s*\n\s*/g, ' '));
  if (!error || !error.hint) return;
  var hint = sanitize(error.hint);
  // A hint may suggest a group id, which must not start a line of its own.
  if (process.stderr.isTTY) hint = wrapToTerminal(hint.replace(/\n/g, '\\n'));
  process.stderr.write(INDENT + (hasColour() ? '\x1b[2m' + hint + '\x1b[22m' : hint) + '\n');
}

/** Resolves when the stream has passed its data to the kernel, or has failed. */
function flushed(stream) {
  if (stream === undefined || stream.destroyed || stream.writableLength === 0) return Promise.resolve();
  return new Promise(function (resolve) {
    stream.once('error', resolve);
    stream.write('', resolve);
  });
}

/**
 * A copy of src/runtime/terminal/is-terminal.ts. Node's tty.isatty would make every command load the networking code.
 */
function isTerminal(descriptor) {
  if (process.platform === 'win32') return process.getBuiltinModule('tty').isatty(descriptor);
  var fs = process.getBuiltinModule('fs');
  var stats;
  try {
    stats = fs.fstatSync(descriptor);
    return stats.isCharacterDevice() && stats.rdev !== fs.statSync('/dev/null').rdev;
  } catch (_) {
    return false;
  }
}

/** The container image starts as root in the group 1000, only so that this script can prepare its host folders. */
function dropImageRoot() {
  var script = '/usr/libexec/kts-drop-root';
  if (process.platform !== 'linux' || process.getuid() !== 0 || process.getgid() !== 1000) return;
  if (!process.getBuiltinModule('fs').existsSync(script)) return;
  process.execve(script, [script, process.argv0, process.execPath].concat(process.execArgv, process.argv.slice(1)));
}

function run() {
  var module = process.getBuiltinModule('module');
  dropImageRoot();
  enableCompileCache(module);
  var stops = new Set();
  var opened = {};
  var first = null;
  var ended = false;

  function end(code) {
    if (ended) return;
    ended = true;
    process.exitCode = code;
    Promise.all([flushed(opened.stdout), flushed(opened.stderr)]).then(function () {
      // Open handles, such as a terminal or an idle connection, must not keep the process alive.
      process.exit();
    });
  }

  function askToStop(why, code) {
    if (stops.size === 0) return end(code);
    Array.from(stops).forEach(function (stop) {
      stop(why);
    });
  }

  // Node resets the SIGHUP disposition that `nohup` sets. A process without any terminal therefore ignores SIGHUP.
  var onTerminal = isTerminal(0) || isTerminal(1) || isTerminal(2);

  function onSignal(signal) {
    if (signal === 'SIGHUP' && !onTerminal) return;
    var now = performance.now();
    if (first === null) {
      first = now;
      askToStop(signal, 128 + SIGNALS[signal]);
    } else if (now - first > SAME_SIGNAL_MS) end(128 + SIGNALS[signal]);
  }

  function onPipeClosed(error) {
    if (error.code !== 'EPIPE' && error.code !== 'EOF' && error.code !== 'ERR_STREAM_DESTROYED') return fail(error);
    if (first !== null) return;
    first = performance.now();
    askToStop('EPIPE', 0);
  }

  function fail(error) {
    // Output from an event handler, such as an acknowledgement, can hit a closed pipe outside `start`.
    if (error && /^EPIPE: broken pipe, write/.test(error.message)) return end(process.env.KTS_STRICT ? 141 : 0);
    // Writes that bypass `io` report a closed pipe here.
    if (error && error.code === 'EPIPE' && (process.stdout.destroyed || process.stderr.destroyed)) return end(0);
    printError(error);
    opened.stderr = process.stderr;
    end(exitCodeOf(error));
  }

  function output(name) {
    if (opened[name] === undefined) {
      opened[name] = process[name];
      opened[name].on('error', onPipeClosed);
    }
    return opened[name];
  }

  var io = {
    env: process.env,
    get stdin() {
      return process.stdin;
    },
    get stdout() {
      return output('stdout');
    },
    get stderr() {
      return output('stderr');
    },
    onStop: function (stop) {
      stops.add(stop);
      return function () {
        stops.delete(stop);
      };
    },
  };

  // Hide Node's warnings about experimental and deprecated features, which users cannot act on.
  if (!process.env.KTS_STACK) process.removeAllListeners('warning');
  process.on('uncaughtException', function (error) {
    // The spinner has written to a closed terminal. The command must still be able to clean up after its SIGHUP.
    if (!error || error.message !== 'write EIO') fail(error);
  });
  process.on('unhandledRejection', fail);
  ['SIGINT', 'SIGTERM', 'SIGHUP'].concat(process.platform === 'win32' ? ['SIGBREAK'] : []).forEach(function (signal) {
    process.on(signal, onSignal);
  });

  load(io)
    .then(function (loaded) {
      return loaded.start(process.argv.slice(2), io);
    })
    .then(end, fail);
}

function load(io) {
  var fs = process.getBuiltinModule('fs');
  var root = fs.realpathSync(process.argv[1]).replace(/[\\/]bin[\\/][^\\/]*$/, '');
  var fromSource = process.env.KTS_SOURCE && fs.existsSync(root + '/src/entry/start.ts');
  var word = process.argv[2] === 'kafka.Kafka' ? 'server-start' : process.argv[2];
  var command = /^[a-z-]+$/.test(word) ? word : '';
  if (!fromSource && command && fs.existsSync(root + '/dist/quick/' + command + '.js')) {
    io.startWithAllCommands = function () {
      io.startWithAllCommands = undefined;
      return import('../dist/start.js').then(function (loaded) {
        return loaded.start(process.argv.slice(2), io);
      });
    };
    return import('../dist/quick/' + command + '.js');
  }
  if (!fromSource && fs.existsSync(root + '/dist/start.js')) return import('../dist/start.js');
  if (fs.existsSync(root + '/src/entry/start.ts')) return import('../src/entry/start.ts');
  return Promise.reject(new Error('this copy of kts has not been built; run: npm run build'));
}

/** Bun and Deno report the version of Node that they imitate, so only its major number counts. */
function isSupported(versions) {
  var running = versions.node.split('.').map(Number);
  var needed = MIN_NODE.split('.').map(Number);
  if (running[0] !== needed[0]) return running[0] > needed[0];
  return running[1] >= needed[1] || 'bun' in versions || 'deno' in versions;
}

if (isSupported(process.versions)) run();
else tooOld();
