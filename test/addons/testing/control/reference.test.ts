/** Generates docs/reference/testing-api.md from the operations, and checks that every language has all of them. */
import fs from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { OPERATION_GROUPS, OPERATIONS, type Operation } from '../../../../src/addons/testing/api/operations.ts';
import { openApiDocument } from '../../../../src/addons/testing/control/openapi.ts';
import { declarationOf } from '../../../client/support/declarations.ts';

const ROOT = path.resolve(import.meta.dirname, '../../../..');
const declared = (file: string, name: string) => declarationOf(path.join(ROOT, 'src/addons/testing/api', file), name);
const METHODS = declared('test-cluster.ts', 'TestCluster').members;
/** In the libraries, these are methods of the object that `addFault` returns. */
const OF_FAULT: Record<string, string> = { removeFault: 'fault.remove()', waitForFault: 'fault.wait(options)' };

interface Schema {
  readonly properties?: Record<string, { readonly description?: string }>;
  readonly required?: readonly string[];
}
type Content = { content: { 'application/json': { schema: Schema } } };
const { paths } = openApiDocument() as {
  paths: Record<string, { post: { requestBody: Content; responses: { 200: Content } } }>;
};

function operationRow([name, { summary }]: [string, Operation]): string {
  const { requestBody, responses } = (paths[`/${name}`] as (typeof paths)[string]).post;
  const fields = ({ content }: Content, marksOptional: boolean) => {
    const { properties = {}, required = [] } = content['application/json'].schema;
    return Object.keys(properties)
      .map((field) => `\`${field}${marksOptional && !required.includes(field) ? '?' : ''}\``)
      .join(', ');
  };
  const method = OF_FAULT[name] ?? `${name}(${METHODS.find((one) => one.name === name)?.parameters?.join(', ')})`;
  const call = name in OF_FAULT ? `\`${method}\`, over HTTP \`${name}\`` : `\`${method}\``;
  return `| ${call} | ${summary} | ${fields(requestBody, true)} | ${fields(responses[200], false)} |`;
}

function typeSection([file, name]: readonly [string, string]): string {
  const { doc, members } = declared(file, name);
  const rows = members.map(
    (member) => `| \`${member.name}\` | ${`\`${member.type}\``.replaceAll('|', '\\|')} | ${member.doc} |`,
  );
  return [`### ${name}`, '', doc, '', '| Field | Type | Meaning |', '|---|---|---|', ...rows].join('\n');
}

const TYPES = [
  ...['ClusterOptions', 'TopicOptions', 'AclOptions', 'ProduceOptions', 'ReadOptions', 'ReadRecord'].map(
    (name) => ['cluster-types.ts', name] as const,
  ),
  ...['RequestSelector', 'FaultRule', 'LoggedRequest'].map((name) => ['request-types.ts', name] as const),
  ...['ChaosOptions', 'ChaosReport', 'ChaosFinding', 'ChaosRecord', 'ChaosEvent'].map(
    (name) => ['chaos-types.ts', name] as const,
  ),
];

const PAGE = `# Testing API

The operations of a [test cluster](../guides/develop/testing.md). This page is generated from their definitions.

- In JavaScript, they are asynchronous methods of the object that \`startCluster\` returns. Only \`clientSettings\` is synchronous.
  A result with one field is unwrapped, so \`leaderOf\` resolves to a number.
- In Python, the methods and their options are in snake case, and options are keyword arguments. \`from\` is \`from_\`.
- Over HTTP, each is \`POST controlUrl/NAME\` with the fields as a JSON object. \`GET controlUrl/openapi.json\` has their types.

A field with \`?\` is optional.

${Object.entries(OPERATION_GROUPS)
  .map(([title, operations]) => {
    const rows = Object.entries(operations as Record<string, Operation>).map(operationRow);
    return [`## ${title}`, '', '| Method | Effect | Fields | Result |', '|---|---|---|---|', ...rows].join('\n');
  })
  .join('\n\n')}

## Types

An \`InputRecord\` is a string, or an object with \`value\` and optionally \`key\`, \`headers\` (an object), \`partition\` and \`timestamp\`.
A key or value that is not a string, bytes or null is written as JSON, in which \`1.0\` becomes \`1\`. For exact bytes, pass a string.

${TYPES.map(typeSection).join('\n\n')}
`;

it('docs/reference/testing-api.md is up to date', async () => {
  await expect(PAGE).toMatchFileSnapshot(path.join(ROOT, 'docs/reference/testing-api.md'));
});

it.each(Object.keys(OPERATIONS))('%s is available in JavaScript and in Python', (name) => {
  expect(name in OF_FAULT || METHODS.some((method) => method.name === name)).toBe(true);
  expect(fs.readFileSync(path.join(ROOT, 'python/kts/_control.py'), 'utf8')).toContain(`.call("${name}"`);
});
