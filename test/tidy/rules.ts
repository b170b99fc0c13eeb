/**
 * The structural rules of the source tree as data: allowed imports, banned calls and size limits. tidy.test.ts enforces
 * them. Give a reason when you change a rule.
 */

const LOWER = ['base', 'runtime', 'protocol', 'config'] as const;
/** The layers that can use the network. */
const SPEAKING = [...LOWER, 'security', 'network'] as const;
const ENGINE = ['storage', 'raft', 'metadata', 'controller', 'coordinator', 'broker', 'server'] as const;

/** What an ordinary Kafka client may import. */
const CLIENT = [...SPEAKING, 'client', 'admin', 'schemas'] as const;

/** Folder of src/addons -> folders it may import. Only `commands`, `entry` and other add-ons may import an add-on. */
const ADDONS: Readonly<Record<string, readonly string[]>> = {
  sql: CLIENT,
  // A backup without a registry's URL replays the registry's topic.
  inventory: [...CLIENT, 'registry'],
  mirror: [...CLIENT, 'inventory'],
  // Restores read the segments of tiered storage.
  backup: [...CLIENT, 'inventory', 'mirror', 'object-store', 'storage'],
  diagnosis: [...CLIENT, 'mirror', 'backup'],
  collector: [...CLIENT, 'http'],
  registry: [...CLIENT, 'http'],
  connect: [...CLIENT, 'http', 'collector', 'object-store'],
  kafkajs: CLIENT,
  dashboard: [...CLIENT, 'http', 'diagnosis', 'mirror', 'sql'],
  mcp: [...CLIENT, 'dashboard', 'diagnosis'],
  zookeeper: [...CLIENT, 'cli', 'storage', 'raft', 'server'],
  testing: [...CLIENT, ...ENGINE, 'http', 'registry'],
  lab: [...CLIENT, ...ENGINE, 'http', 'testing', 'dashboard'],
};

/** Folder of src -> folders it may import. A folder may always import itself. */
export const LAYERS: Readonly<Record<string, readonly string[]>> = {
  base: [],
  runtime: ['base'],
  protocol: ['base', 'runtime'],
  config: ['base', 'runtime', 'protocol'],
  security: LOWER,
  http: ['base', 'runtime', 'security'],
  network: [...LOWER, 'security'],
  'shared-handlers': [...SPEAKING, 'metadata'],
  'object-store': ['base', 'runtime'],
  storage: [...LOWER, 'object-store'],
  raft: LOWER,
  metadata: LOWER,
  controller: [...LOWER, 'security', 'metadata', 'raft'],
  coordinator: [...LOWER, 'metadata'],
  broker: [...SPEAKING, 'shared-handlers', 'object-store', 'storage', 'metadata', 'coordinator'],
  server: [...SPEAKING, ...ENGINE, 'http', 'shared-handlers', 'object-store'],
  client: [...SPEAKING],
  schemas: SPEAKING,
  admin: [...SPEAKING, 'client', 'schemas'],
  cli: CLIENT,
  commands: [...CLIENT, 'http', 'cli', ...Object.keys(ADDONS)],
  ...ADDONS,
};

/** Folders from which only types may be imported. Metadata implements raft's listener interface. */
export const TYPES_OF: Readonly<Record<string, readonly string[]>> = { metadata: ['raft'] };

/** Additional imports allowed for a subfolder. Request handlers need the network's row types. */
export const BEYOND: Readonly<Record<string, readonly string[]>> = {
  'src/controller/handlers/': ['network', 'shared-handlers'],
  // The metadata shell shows the image that these two read from files.
  'src/commands/metadata-shell/': ['metadata', 'raft'],
};

/** The folders that each file in src/entry may import. */
export const TOP_FILES: Readonly<Record<string, readonly string[]>> = {
  'start.ts': [...LOWER, 'cli', 'commands'],
  'client.ts': [...SPEAKING, 'client', 'admin', 'collector', 'inventory', 'mirror', 'backup', 'diagnosis', 'sql'],
  'broker.ts': [...SPEAKING, 'admin', 'server', 'dashboard', 'registry', 'connect'],
  'kafkajs.ts': ['runtime'],
  'kafkajs-api.ts': ['base', 'kafkajs'],
  'schemas.ts': ['runtime', 'schemas'],
  'testing.ts': ['runtime', 'testing'],
  'oclif.ts': ['runtime', 'cli', 'commands'],
  'plugin.ts': ['runtime', 'cli'],
  'connect.ts': ['connect'],
  'index.ts': [],
};

/** These commands work on a node or its files; every other command runs without the engine. */
export const ENGINE_COMMANDS: ReadonlySet<string> = new Set([
  'server-start',
  'zookeeper-server-start',
  'storage',
  // Formats the nodes of a new cluster; its other subcommands load nothing of it.
  'cluster',
  // Needs the mapping from Kafka releases to feature levels.
  'features',
  'dump-log',
  // Loads the storage code only for --set-aside.
  'export',
  'metadata-shell',
]);
export const ENGINE_FOLDERS: readonly string[] = ENGINE;

/** Packages and the folders that may import them. */
export const PACKAGES: Readonly<Record<string, readonly string[]>> = {
  '@node-rs/crc32': ['protocol'],
  snappy: ['protocol'],
  'lz4-napi': ['protocol'],
  // consumer-groups validates regexes as the brokers would.
  re2js: ['runtime', 'coordinator', 'commands'],
  // Imported by module, because the whole package takes 50% longer to load.
  '@oclif/core/command': ['cli'],
  '@oclif/core/config': ['cli'],
  '@oclif/core/flags': ['cli'],
  '@oclif/core/help': ['cli'],
  '@peculiar/asn1-cms': ['commands'],
  '@peculiar/asn1-pfx': ['commands'],
  '@peculiar/asn1-rsa': ['commands'],
  '@peculiar/asn1-schema': ['commands', 'security'],
  '@peculiar/asn1-x509': ['commands', 'security'],
  'jose/jws/compact/verify': ['security'],
  '@aws-sdk/credential-provider-ini': ['object-store'],
  '@aws-sdk/credential-provider-web-identity': ['object-store'],
  '@smithy/core/config': ['object-store'],
  aws4fetch: ['object-store'],
  '@rgrove/parse-xml': ['object-store'],
  diff: ['schemas'],
  hono: ['dashboard'],
  'hono/cookie': ['dashboard'],
  'hono/html': ['dashboard'],
  '@hono/node-server': ['dashboard'],
  '@hono/zod-openapi': ['dashboard'],
  zod: ['dashboard', 'mcp', 'testing', 'lab'],
  '@modelcontextprotocol/server': ['mcp'],
  '@modelcontextprotocol/server/stdio': ['mcp'],
  'openid-client': ['dashboard'],
  nodemailer: ['runtime'],
  pg: ['connect'],
  mysql2: ['connect'],
  // Bundled into the dashboard's browser code.
  preact: ['dashboard', 'lab'],
  'preact/hooks': ['dashboard', 'lab'],
  '@dagrejs/dagre': ['dashboard'],
  uplot: ['dashboard'],
  'uplot/dist/uPlot.min.css': ['dashboard'],
  'js-yaml': ['admin'],
  '@msgpack/msgpack': ['admin'],
  papaparse: ['admin'],
  minisearch: ['cli'],
  stemmer: ['cli'],
  'hyparquet-writer': ['admin'],
  'hyparquet-writer/src/datapage.js': ['admin'],
  'hyparquet-writer/src/encoding.js': ['admin'],
  '@bufbuild/protobuf': ['schemas'],
  '@bufbuild/protobuf/reflect': ['schemas'],
  '@bufbuild/protobuf/wkt': ['schemas'],
  chalk: ['cli', 'commands'],
  ora: ['cli', 'commands'],
};

/** Built-in modules without I/O. All others may be imported only in src/runtime. */
export const PURE_NODE_MODULES: ReadonlySet<string> = new Set([
  'node:path',
  'node:buffer',
  'node:util',
  'node:zlib',
  'node:crypto',
  'node:string_decoder',
  'node:url',
]);

/**
 * Exceptions that allow I/O modules outside src/runtime: the console uses the standard descriptors, and cli-table3
 * is loaded with `require` on first use. A command of the MySQL driver must be an EventEmitter.
 */
export const DOORS: Readonly<Record<string, readonly string[]>> = {
  'src/cli/input.ts': ['node:fs'],
  'src/cli/consumer/bulk-output.ts': ['node:fs'],
  'src/cli/show/grid.ts': ['node:module'],
  'src/addons/connect/connectors/database/mysql-packets.ts': ['node:events'],
};

export interface Ban {
  readonly pattern: RegExp;
  readonly instead: string;
  /** Paths below src that may use it. */
  readonly home: readonly string[];
}

export const BANS: readonly Ban[] = [
  {
    pattern: /\bDate\.now\b|\bnew Date\(\s*\)|(?<![\w.] ?)\bDate\(\)/,
    instead: 'Clock.nowMs of the runtime',
    home: ['runtime/'],
  },
  {
    pattern: /\bperformance\.now\b|\bprocess\.hrtime\b/,
    instead: 'Clock.monotonicMs of the runtime',
    home: ['runtime/'],
  },
  {
    pattern: /(?<![.\w#])(?:setTimeout|setInterval|setImmediate)\s*\(/,
    instead: 'Timers of the runtime (nodeTimers within src/runtime), which also work under fake timers',
    // Only commands start child processes, never the library.
    home: ['runtime/node/node-timers.ts', 'runtime/process/line-program.ts'],
  },
  { pattern: /\bqueueMicrotask\s*\(/, instead: 'src/base/microtask.ts, which also works under fake timers', home: [] },
  {
    pattern: /\bMath\.random\b|^import\b.*\brandom(?:Bytes|UUID|FillSync|Fill|Int)\b|\bcrypto\.(?:random|getRandom)/,
    instead: 'Random of the runtime',
    home: ['runtime/'],
  },
  {
    pattern: /(?<![.\w#])process\.\w/,
    instead: 'src/runtime/process/processes.ts, or what bin/kts.js hands in',
    home: ['runtime/'],
  },
  {
    pattern: /(?<![.\w#])console\.(?:log|error|warn|info|debug|trace|table)\b/,
    instead: 'the logger of src/base, or the output object of src/cli',
    home: [],
  },
  {
    pattern: /\bnew Function\b|(?<![.\w#])eval\s*\(/,
    instead: 'src/runtime/modules/code-generation.ts',
    home: ['runtime/'],
  },
  { pattern: /(?<![.\w#])(?:WebSocket|XMLHttpRequest)\b/, instead: 'Sockets of the runtime', home: ['runtime/'] },
];

/** Lines of code in a file of src or bench. Comments and blank lines do not count, and tests have no limit. */
export const MAX_CODE_LINES = 600;

/** Data files, which are exempt from the size limit. */
export const DATA_FILES: readonly RegExp[] = [
  /^src\/protocol\/apis\.ts$/,
  /^src\/protocol\/messages\//,
  /^src\/protocol\/records\//,
  /^src\/config\/.*keys.*\.ts$/,
  /^src\/cli\/options\//,
  /^src\/commands\/[\w-]+\/options\.ts$/,
  /\/(?:fixtures|golden|facts)\//,
];

/** Modules that `start` must not import statically, because it runs before the command is known. */
export const NOT_AT_START: readonly RegExp[] = [
  /^(?:@oclif\/core.*|@peculiar\/.*|chalk|ora)$/,
  /^node:(?:crypto|zlib|sqlite|child_process|worker_threads|tls|http|https)$/,
  /^src\/(?:client|network|protocol\/messages|storage|server|broker|controller|addons\/zookeeper)\//,
];

/** A home directory, other than those of the examples and the images, and the registry from which a package came. */
export const MACHINE_TRACES: readonly RegExp[] = [
  /(?<![\w.])\/(?:root\/|(?:home|Users)\/(?!(?:you|me|kts|appuser|flume)\b)\w+)/,
  /"resolved":\s*"http/,
];
