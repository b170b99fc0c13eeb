/**
 * Finds schemas in a registry that has contexts. Each context numbers its schemas from 1, so an id means nothing without a
 * subject, and a read of a subject without a context may be served from any context.
 */
import { contextOf, type IdentifiedSchema, qualifySubject, type SubjectVersion, splitSubject } from './registry-api.ts';
import { ifVisible, type RegistryClient } from './registry-client.ts';
import type { SchemaId } from './wire-format.ts';

/** Whether the registry returned `found` for `subject` only because it searched the other contexts. */
export function isFromOtherContext(client: RegistryClient, subject: string, found: SubjectVersion): boolean {
  const wanted = splitSubject(qualifySubject(subject, client.context));
  const actual = splitSubject(found.subject ?? subject);
  // An alias leads to another name.
  return wanted.context === '.' && actual.context !== '.' && actual.name === wanted.name;
}

/**
 * Returns the schema that a record of `subject` names, as Confluent's deserializers find it. If the schema has references,
 * the `subject` of the result is in the context in which they must be resolved.
 */
export async function schemaOfRecord(client: RegistryClient, id: SchemaId, subject: string): Promise<IdentifiedSchema> {
  if (typeof id === 'string') {
    const found = await client.schemaByGuid(id);
    return found.references?.length ? { ...found, subject: await subjectOfGuid(client, id, subject) } : found;
  }
  // The topic's subject need not have the id, for example under the record name strategy. Confluent's registry then
  // uses the id of the default context, but other registries reject the request.
  const forSubject = subject === '' ? undefined : await ifVisible(client.schemaById(id, subject));
  const found = forSubject ?? (await client.schemaById(id, qualifySubject('', contextOf(subject))));
  if (forSubject === undefined || found.subject !== undefined || !found.references?.length) return found;
  const [user] = (await ifVisible(client.versionsWithId(id, subject))) ?? [];
  return { ...found, subject: user?.subject ?? subject };
}

/** Several contexts can have the same GUID, and different schemas under the subjects that it refers to. */
async function subjectOfGuid(client: RegistryClient, guid: string, subject: string): Promise<string> {
  const own = qualifySubject(subject, client.context);
  const holders = ((await ifVisible(client.idsWithGuid(guid))) ?? []).toSorted(
    (a, b) => Number(b.context === contextOf(own)) - Number(a.context === contextOf(own)),
  );
  const inContext = (context: string): string => qualifySubject(splitSubject(subject).name, context);
  for (const { context, id } of holders.length > 1 ? holders : []) {
    const users = await ifVisible(client.versionsWithId(id, qualifySubject('', context)));
    if (users?.some((user) => user.subject === inContext(context))) return inContext(context);
  }
  return holders[0] === undefined ? subject : inContext(holders[0].context);
}
