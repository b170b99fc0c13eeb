/** The route that says who has access to a topic. */
import { z } from 'zod';
import { describeTopicAccess, TOPIC_OPERATIONS } from '../../../../admin/topics/topic-access.ts';
import type { Acl } from '../../../../client/admin/acls.ts';
import { listParameters, pageOf, pageSchema } from '../paging.ts';
import { WHOLE_CLUSTER } from '../permissions.ts';
import { defineRoute } from '../route.ts';

const aclSchema = z.object({
  principal: z.string(),
  host: z.string(),
  operation: z.string(),
  permission: z.string(),
  name: z.string(),
  pattern: z.string(),
});

const presenceSchema = z.enum(['set', 'unset', 'unknown']);

const accessSchema = z.object({
  name: z.string().describe("The principal. 'User:*' stands for every principal that is not listed"),
  host: z.string().describe("Of a principal's rows, the narrowest that contains the client's address applies"),
  decisions: z.array(
    z.object({
      operation: z.enum(TOPIC_OPERATIONS),
      result: z.enum(['allowed', 'denied', 'not-allowed']),
      acls: z.array(aclSchema).describe('The matching ACLs, with those that deny first'),
    }),
  ),
});

function flatAcl({ resource: { name, pattern }, entry }: Acl): z.output<typeof aclSchema> {
  return { ...entry, name, pattern };
}

export const topicAccessRoute = defineRoute({
  method: 'get',
  path: '/clusters/:cluster/topics/:topic/access',
  summary: 'List what the ACLs allow and deny each principal on a topic; needs the permission for the whole cluster',
  action: 'view',
  input: z.object({ topic: z.string().max(249), ...listParameters(['position'], 'position') }),
  output: z.object({
    hasAuthorizer: z.boolean(),
    hasAcls: z.boolean().describe('Whether any ACL applies to the topic'),
    superUsers: presenceSchema.describe('Whether a broker sets super.users. Brokers hide the value'),
    allowEveryone: presenceSchema.describe('Whether a broker sets allow.everyone.if.no.acl.found, to any value'),
    customAuthorizer: z.string().nullable(),
    principals: pageSchema(accessSchema),
    ineffective: z.array(aclSchema).describe('ACLs with a host that no client address equals'),
  }),
  async handle({ cluster, access, input }) {
    // The same permission as for the list of ACLs.
    access.require('view', WHOLE_CLUSTER);
    const { principals, ineffective, ...settings } = await describeTopicAccess(
      { cluster: cluster.client },
      input.topic,
    );
    const page = pageOf(
      principals.map((row, position) => ({ ...row, name: row.principal, position })),
      input,
    );
    const rows = page.rows.map(({ name, host, decisions }) => ({
      name,
      host,
      decisions: decisions.map((decision) => ({ ...decision, acls: decision.acls.map(flatAcl) })),
    }));
    return {
      ...settings,
      hasAcls: principals.length > 0,
      principals: { ...page, rows },
      ineffective: ineffective.map(flatAcl),
    };
  },
});
