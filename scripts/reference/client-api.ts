/** Generates docs/reference/client-api.md, and the text that the site appends to it, from the TSDoc and the option tables. */

import path from 'node:path';
import { DEFAULT_CONSUMER_SETTINGS, LIBRARY_DEFAULTS } from '../../src/client/consumer/settings.ts';
import type { Option } from '../../src/client/options/option.ts';
import {
  CONNECT_OPTIONS,
  CONSUMER_OPTIONS,
  PRODUCER_OPTIONS,
  SHARE_CONSUMER_OPTIONS,
} from '../../src/client/options/option-tables.ts';
import { BATCH_DEFAULTS, WORKER_OPTIONS } from '../../src/client/options/worker-options.ts';
import { DEFAULT_PRODUCER_SETTINGS } from '../../src/client/producer/settings.ts';
import { DEFAULT_SETTINGS } from '../../src/client/settings.ts';
import { DEFAULT_SHARE_CONSUMER_SETTINGS } from '../../src/client/share-consumer/settings.ts';
import { DEFAULT_IDLE_MS, STATE_OPTIONS } from '../../src/client/state/options.ts';
import { DEFAULT_WORKER_SETTINGS } from '../../src/client/worker/settings.ts';
import { type Declaration, declarationOf, exportsOf, type Member } from './declarations.ts';

const source = (file: string) => path.join(import.meta.dirname, '../../src', file);
export const EXPORTS = ['client', 'broker']
  .flatMap((entry) => exportsOf(source(`entry/${entry}.ts`)))
  .sort((a, b) => a.name.localeCompare(b.name, 'en'));
const exported = (name: string) => EXPORTS.find((one) => one.name === name) as Declaration;

const OBJECTS = [
  'Client',
  'Producer',
  'Transaction',
  'Consumer',
  'Worker',
  'Table',
  'ShareConsumer',
  'Admin',
  'RunningMirror',
  'ConnectorAdmin',
  'Broker',
];
/** Public only because other parts of kts use them. */
const INTERNAL = ['cluster', 'coordinators'];
const OTHER_OPTIONS = [
  ...['TlsSettings', 'PasswordLogin', 'TokenLogin', 'FromPropertiesOptions', 'BrokerOptions', 'NewTopic', 'NewToken'],
  ...['ElectionOptions', 'ProposalOptions', 'ReassignOptions', 'TransactionFilter', 'HandlerContext'],
  ...['TableOptions', 'WindowOptions', 'SendOptions', 'RunOptions'],
  ...['StartMirrorOptions', 'CutOverMirrorOptions', 'ConnectorAdminOptions'],
];

/** The default or the introduction says as much. */
const IMPLIED_VALUES = ['true or false', 'a string', 'a number of at least 0'];

/** A description that only names the function which a type belongs to. */
const SELF_EVIDENT = /^The (?:options|result) of `[\w.]+`\.$/;

interface OptionGroup {
  readonly title: string;
  readonly rows: Readonly<Record<string, Option>>;
  readonly defaults: object;
  /** The interfaces that document the options. The first one that has TSDoc for an option is used. */
  readonly interfaces: readonly Declaration[];
}

const OPTION_GROUPS: readonly OptionGroup[] = [
  {
    title: 'Connection options',
    rows: CONNECT_OPTIONS,
    defaults: { ...DEFAULT_SETTINGS, tls: false, tracing: true },
    interfaces: [
      exported('ConnectOptions'),
      declarationOf(source('client/options/security-options.ts'), 'SecurityOptions'),
      exported('ClientSettings'),
    ],
  },
  {
    title: 'Producer options',
    rows: PRODUCER_OPTIONS,
    defaults: { ...DEFAULT_PRODUCER_SETTINGS, acks: 'all', compression: 'none' },
    interfaces: [
      declarationOf(source('client/options/producer-options.ts'), 'AnyProducerOptions'),
      exported('ProducerSettings'),
    ],
  },
  {
    title: 'Consumer options',
    rows: CONSUMER_OPTIONS,
    defaults: { ...DEFAULT_CONSUMER_SETTINGS, ...LIBRARY_DEFAULTS },
    interfaces: [exported('ConsumerSettings')],
  },
  {
    title: 'Worker options',
    rows: WORKER_OPTIONS,
    defaults: { ...DEFAULT_WORKER_SETTINGS, ...BATCH_DEFAULTS },
    interfaces: [
      declarationOf(source('client/options/worker-options.ts'), 'OwnOptions'),
      exported('ProcessingOptions'),
      exported('WorkerSettings'),
    ],
  },
  {
    title: 'State options',
    rows: STATE_OPTIONS,
    defaults: { idleMs: DEFAULT_IDLE_MS },
    interfaces: [exported('StateOptions')],
  },
  {
    title: 'Share consumer options',
    rows: SHARE_CONSUMER_OPTIONS,
    defaults: DEFAULT_SHARE_CONSUMER_SETTINGS,
    interfaces: [exported('ShareConsumerSettings')],
  },
];

const code = (text: string) => (text === '' ? '' : `\`${text}\``);
const literal = (value: unknown) => JSON.stringify(value).replaceAll('"', "'").replaceAll(',', ', ');
const membersOf = (name: string) =>
  exported(name).members.filter((member) => !INTERNAL.includes(member.name) && !member.doc.includes('@internal'));
const callOf = ({ name, parameters }: Member) => code(parameters ? `${name}(${parameters.join(', ')})` : name);

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  return [line(head), `|${'---|'.repeat(head.length)}`, ...rows.map(line)].join('\n');
}

function optionsOf({ rows, defaults, interfaces }: OptionGroup) {
  const members = interfaces.flatMap((one) => one.members);
  return Object.entries(rows).map(([name, row]) => {
    const doc = members.find((member) => member.name === name && member.doc !== '')?.doc ?? '';
    return { name, row, doc, fallback: (defaults as Record<string, unknown>)[name] };
  });
}

function optionSection(group: OptionGroup): string[] {
  const rows = optionsOf(group).map(({ name, row, doc, fallback }) => [
    code(name),
    fallback === undefined ? 'none' : code(literal(fallback)),
    IMPLIED_VALUES.includes(row.expected) ? doc : `${doc} Must be ${row.expected}.`,
    code(row.aliases.find((alias) => alias.includes('.')) ?? ''),
  ]);
  return [`### ${group.title}`, table(['Option', 'Default', 'Description', 'Equivalent property'], rows)];
}

function memberTable(head: readonly string[], members: readonly Member[]): string {
  const rows = members.map((member) => [callOf(member), code(member.type), member.doc]);
  return table(head, rows);
}

function memberSection(name: string, head: readonly string[]): string[] {
  return [`### ${name}`, exported(name).doc, memberTable(head, membersOf(name))];
}

/** Returns the committed page. It has the options' defaults, because the type declarations do not. */
export function clientPage(): string {
  const rows = OPTION_GROUPS.map((group) => {
    const options = optionsOf(group).filter(({ fallback }) => fallback !== undefined);
    return [group.title, options.map(({ name, fallback }) => code(`${name}: ${literal(fallback)}`)).join(', ')];
  });
  return `# Client API

<!-- Generated by \`npx vitest run test/client/reference.test.ts -u\`. Do not edit. -->

Your editor's tooltips describe every export of \`kts/client\` and \`kts/broker\`, with its methods and options. The root export, \`kts\`,
has all of them. The same text is in the package's type declarations, which start at \`dist/types/entry\`. On the documentation site,
this page also lists it in tables, with the valid values and the equivalent Java or librdkafka property of each option.

For an introduction, see [the client guide](../guides/develop/client.md) and
[testing with the embedded broker](../guides/develop/embedded-broker.md).

## Defaults

${table(['Options', 'Defaults'], rows)}
`;
}

/** Returns the tables of all exports and options. */
export function clientApi(): string {
  const rest = EXPORTS.filter((one) => ![...OBJECTS, ...OTHER_OPTIONS].includes(one.name));
  const ofKind = (...kinds: Declaration['kind'][]) => rest.filter(({ kind }) => kinds.includes(kind));
  const isAdminFunction = ({ parameters }: Member) => ['admin', 'source', 'target'].includes(parameters?.[0] ?? '');
  const fieldsOf = ({ name, members }: Declaration) =>
    /(?:Settings|Options)$/.test(name) ? '' : members.map((member) => code(member.name)).join(', ');
  const summary = (one: Declaration) => [code(one.name), one.doc, fieldsOf(one)];
  const isSelfEvident = (one: Declaration) => SELF_EVIDENT.test(one.doc) && fieldsOf(one) === '';
  const types = ofKind('interface', 'type');
  const functionHead = ['Function', 'Returns', 'Description'];
  const blocks = [
    '## Options',
    'Times are in milliseconds, and a number without a stated range must be at least 0. The last column is the Java or\n' +
      'librdkafka property with the same purpose.',
    ...OPTION_GROUPS.flatMap(optionSection),
    ...OTHER_OPTIONS.flatMap((name) => memberSection(name, ['Field', 'Type', 'Description'])),
    '## Objects',
    'All of them except `Transaction` support `await using`. A `Consumer` also supports `for await`.',
    ...OBJECTS.flatMap((name) => memberSection(name, ['Member', 'Type or result', 'Description'])),
    '## Functions',
    memberTable(
      functionHead,
      ofKind('function').filter((one) => !isAdminFunction(one)),
    ),
    '## Admin functions',
    'Pass `client.admin` as `admin`, `source` and `target`.',
    memberTable(functionHead, ofKind('function').filter(isAdminFunction)),
    '## Errors',
    table(['Class', 'Description', 'Own fields'], ofKind('class').map(summary)),
    '## Constants',
    table(
      ['Constant', 'Description'],
      ofKind('const').map(({ name, doc }) => [code(name), doc]),
    ),
    '## Types',
    table(['Type', 'Description', 'Fields'], types.filter((one) => !isSelfEvident(one)).map(summary)),
    `Other options and results of single functions: ${types
      .filter(isSelfEvident)
      .map(({ name }) => code(name))
      .join(', ')}.`,
  ];
  return `${blocks.join('\n\n')}\n`;
}

/** Returns the methods, fields and options that the reference describes. */
export function publicMembers(): { readonly owner: string; readonly name: string; readonly doc: string }[] {
  return [
    ...[...OBJECTS, ...OTHER_OPTIONS].flatMap((owner) =>
      membersOf(owner).map(({ name, doc }) => ({ owner, name, doc })),
    ),
    ...OPTION_GROUPS.flatMap((group) => optionsOf(group).map(({ name, doc }) => ({ owner: group.title, name, doc }))),
  ];
}
