/** The hints for a line that kts rejects, and the examples for `kts help WORDS`. */
import { describe, expect, it } from 'vitest';
import { shellWords } from '../../../src/base/shell-words.ts';
import { rowsFor } from '../../../src/cli/options/table.ts';
import { actionsOf, splitArguments } from '../../../src/cli/suggest/command-line.ts';
import { ExampleIndex } from '../../../src/cli/suggest/example-index.ts';
import { withPlaceholders } from '../../../src/cli/suggest/placeholders.ts';
import { searchExamples } from '../../../src/cli/suggest/search-help.ts';
import { correctSpelling } from '../../../src/cli/suggest/spelling.ts';
import { hintFor } from '../../../src/cli/suggest/suggest.ts';
import { isChanging, THESAURUS } from '../../../src/cli/suggest/terms.ts';
import { ALL_TABLES } from '../../../src/commands/all-options.ts';
import { fc } from '../../support/fast-check.ts';
import { runTool } from '../../support/run-tool.ts';

const index = new ExampleIndex(ALL_TABLES);
const hint = (typed: string) => hintFor(ALL_TABLES, shellWords(typed), index);

describe('a misspelling', () => {
  it.each([
    ['kafka-topics.sh --create --topic x', 'topics --create --topic x'],
    ['tpics --list', 'topics --list'],
    ['topics --lst', 'topics --list'],
    ['topics delet shop', 'topics delete shop'],
    ['topcs craete shop --partions=6', 'topics create shop --partitions=6'],
    ['topics delete shop --dry_run', 'topics delete shop --dry-run'],
    ["console-producer shop --valeu 'a $b'", "console-producer shop --value 'a $b'"],
    ['tail --folow shop', 'tail --follow shop'],
    ['docter', 'cluster doctor'],
    ['features:describe', 'features describe'],
    ['metadata-quorum --describe --replication', 'metadata-quorum describe --replication'],
  ])('is corrected in %s', (typed, meant) => {
    expect(hint(typed)).toBe(`did you mean: kts ${meant}`);
  });

  it.each([
    'topics undelete shop',
    'topics recreate shop',
    'topics crelete shop',
    'topics shop --deleted',
    'topics shop --after 1d',
    'topics delete shop --fore 1d',
    'connectors unpause shop',
    'console-producer shop --partitions 3',
    'consumer-groups reset-offsets pay --all-topics --to-latest --no-execute',
  ])('is not assumed in %s', (typed) => {
    expect(hint(typed) ?? '').not.toContain('did you mean');
  });

  it.each([
    ['users create ana --pasword hunter2', 'did you mean --password?'],
    ['topics --lst --pwd hunter2', 'did you mean --list?'],
    ['confgs alter --broker 1 --add-config ssl.key.password=hunter2', 'did you mean configs?'],
  ])('is corrected without the secret in %s', (typed, text) => {
    expect(hint(typed)).toBe(text);
  });
});

it.each([
  ['console-consumer shop --limit 3', 'a similar option is --max-messages N: exit after N records'],
  ['topics list --no-internal', 'a similar option is --exclude-internal: omit internal topics'],
  ['acls add --deny-principal eve shop --host 10.0.0.5', 'similar options are --allow-host HOST, --deny-host HOST'],
])('quotes the options that resemble the unknown one in %s', (typed, text) => {
  expect(hint(typed)).toBe(text);
});

it.each(["topics 'a*' --empty", 'topics --empty', 'topics --empty a', 'topics list --empty', 'topics --lst --empty'])(
  'names both meanings of --empty in %s',
  (typed) => expect(hint(typed)).toMatch(/^--state empty lists .* --purge deletes the records/),
);

it.each(['topics shop --wipe', 'topics shop --drop', 'consumer-groups pay --remove', 'cluster stop --destroy'])(
  'offers no destructive flag as a similar option in %s',
  (typed) => expect(hint(typed) ?? '').not.toContain('similar'),
);

describe('the nearest example', () => {
  it.each([
    ['rm topic x', 'to delete a topic: kts topics --delete TOPIC'],
    ['add user ana', ': kts users --create USER'],
    ['dashboard', ': kts ui'],
    ['cp shop shop2', ': kts copy FROM TO'],
    ['topics grow shop 12', ': kts topics --alter TOPIC --partitions N'],
    ['topics shop --retention 2d', ': kts configs --alter NAME --add-config KEY=VALUE'],
    ['configs unset payments max.message.bytes', ': kts configs --alter NAME --delete-config KEY'],
    ['configs shop retention.ms', ': kts configs NAME --all'],
    ['clone group pay pay2', ' --from-group ID --group ID --execute'],
    ['decommission 2', ': kts balance --drain ID --execute'],
    ['connect status sink', ': kts connectors describe NAME'],
  ])('of %s ends with %s', (typed, end) => {
    expect(hint(typed)?.slice(-end.length)).toBe(end);
  });

  it.each(['xyzzy', '--constructor', 'constructor', 'topics shop --frobnicate', 'topics trim orders --keep 100'])(
    'is missing for %s',
    (typed) => expect(hint(typed)).toBeUndefined(),
  );

  it.each(['stop cluster', 'topics shop --max 100', 'balance --limit 3', 'configs set shop retention.ms 2d'])(
    'of %s removes or moves nothing',
    (typed) => expect(hint(typed) ?? '').not.toMatch(/kts .*--(?:execute|remove|delete|partitions)/),
  );

  it('has none of the sample names if it changes something', () => {
    const changes = index.items.filter(({ verbs }) => isChanging(verbs)).map(withPlaceholders);
    const samples = /[ :](?:orders|payments|events|billing|jobs|alice|bob|backups|prod)\b/;
    expect(
      changes.filter((line) => samples.test(line) && !/^kts (?:sql|replica-verification|mcp) /.test(line)),
    ).toEqual([]);
  });

  it('has only placeholders as values if it changes something', () => {
    const kept = index.items
      .filter(({ verbs }) => isChanging(verbs))
      .flatMap((task) => {
        const [, command = ''] = withPlaceholders({ ...task, before: '', after: '' }).split(`kts ${task.table.name}`);
        const argv = shellWords(command);
        const values = splitArguments(rowsFor(task.table, argv), argv).flatMap(({ option, value = '' }) =>
          option !== undefined || /[\d=]/.test(value) ? value : [],
        );
        return values.filter((value) => /[a-z\d]/.test(value.replace(/^User:|^mm2.properties$/, '')));
      });
    expect(kept).toEqual([]);
  });
});

describe('any hint', () => {
  const NAMES = ['orders', 'shop.eu', 'billing', '4242', '9d'];
  const examples = new Set(index.items.map((task) => `to ${task.what}: ${withPlaceholders(task)}`));
  const words = fc.constantFrom(...THESAURUS.flatMap((line) => line.split(' ')));
  const mistyped = (word: string) =>
    fc.tuple(fc.nat(word.length - 1), fc.stringMatching(/^[a-z]?$/)).map(([at, letter]) => {
      return word.slice(0, at) + letter + word.slice(at + 1);
    });
  const mayBeMistyped = (all: readonly string[]) =>
    fc.constantFrom(...all).chain((word) => fc.oneof(fc.constant(word), mistyped(word)));
  const tables = ALL_TABLES.filter((table) => actionsOf(table).length > 0);
  const lines = fc.constantFrom(...tables).chain((table) => {
    const options = table.options.map(({ names }) => names[0]?.replace(/^-+/, '') ?? '');
    const name = fc.constantFrom(...NAMES);
    return fc.tuple(
      fc.oneof({ arbitrary: mayBeMistyped([table.name]), weight: 4 }, words),
      fc.oneof(mayBeMistyped(actionsOf(table)), words),
      name,
      fc.oneof(mayBeMistyped(options), words).map((option) => `--${option}`),
      name,
    );
  });

  it("is an example from the help, or keeps the user's names in their places", async () => {
    const keepsPromise = (typed: readonly string[]) => {
      const text = hintFor(ALL_TABLES, typed, index) ?? '';
      const [, corrected] = /^did you mean: kts (.*)/.exec(text) ?? [];
      if (/^(?:a similar option is|similar options are) .*--(?:purge|delete|remove)(?:[:,]|$)/.test(text)) return false;
      if (corrected === undefined) return !text.startsWith('to ') || examples.has(text);
      const [name, option, value] = shellWords(corrected).slice(-3);
      return name === typed[2] && option?.startsWith('--') === true && value === typed[4];
    };
    await fc.assert(fc.property(lines, keepsPromise), { numRuns: 500 });
  });

  it('corrects a mistyped action or option only to the one that was meant', async () => {
    const isWord = (word: string) => index.isSpelledCorrectly(word);
    const cases = fc.constantFrom(...tables).chain((table) => {
      const options = table.options.flatMap(({ names, arg, deprecated }) =>
        arg === 'none' && !deprecated ? names.filter((name) => name.startsWith('--')).slice(0, 1) : [],
      );
      const meant = fc.constantFrom(...actionsOf(table), ...options);
      return meant.chain((word) => {
        const dashes = word.startsWith('--') ? '--' : '';
        return mistyped(word.slice(dashes.length)).map((typo) => ({ table, word, typed: dashes + typo }));
      });
    });
    const property = fc.property(cases, ({ table, word, typed }) =>
      correctSpelling(ALL_TABLES, [table.name, typed], isWord)?.names.every((name) => word.endsWith(name)),
    );
    await fc.assert(property, { numRuns: 2000 });
  });
});

describe('an error', () => {
  it.each([
    'tail t -f --from 1h --to now',
    'tail t --since never',
    'topics create x --partitions many',
    "grep --where 'timestamp = yesterday' orders",
  ])('about a value or a conflict in %s suggests no command', async (typed) => {
    const { exitCode, stderr } = await runTool(shellWords(typed));
    expect(exitCode).toBe(2);
    expect(stderr).not.toMatch(/: kts /);
  });

  it.each([
    ['topics new x --partitions 3', ': kts topics --create TOPIC --partitions N'],
    ['acls --remove --principal bob --operation write --topic t', 'use --allow-principal'],
    ['topics craete x --partitions 3', 'did you mean: kts topics create x --partitions 3'],
    ['acls add --deny-principal eve shop --allow-host 10.0.0.5', 'use --deny-host with --deny-principal'],
    ['consumer-groups reset-offsets pay --all-topics --partition 0 --to-latest', '--partition requires --topic'],
    ['consumer-groups --reset-offsets pay --to-latest -b h:1', 'add --topic NAME or --all-topics'],
    ['acls --remove --principal', '--principal requires a value'],
    ['features --describe', 'did you mean: kts features describe'],
    ['connectors lsit', 'did you mean: kts connectors list'],
    ['console-consumer t -e -g billing', '-e cannot be combined with -g'],
    ['tail t --since never', "invalid value 'never' for --since"],
  ])('of %s says: %s', async (typed, text) => {
    expect(await runTool(typed.split(' '))).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(text) });
  });
});

it.each([
  ['message too large', 'max.message.bytes'],
  ['clone a group', '--from-group'],
  ['how do I change the password of a user', 'kts users --alter'],
  ['topisc', 'kts topics'],
  ['who is reading my topic', 'kts lag --topic'],
  ['consumer stuck rebalancing', '--describe'],
  ['group offsets', '--describe'],
  ['rename a topic', 'kts copy'],
  ['create topic like another', '--like'],
  ['compare clusters', 'kts diff'],
  ['skip a poison message', '--shift-by 1'],
  ['latest value for each key', '--latest-per-key'],
])('kts help %s shows %s first', (words, text) => {
  expect(searchExamples(ALL_TABLES, words.split(' '))[0]?.line).toContain(text);
});
