import { expect, it } from 'vitest';
import type { GroupHandlerDeps } from '../../../../src/broker/handlers/group/group-handler-deps.ts';
import { groupHandlers } from '../../../../src/broker/handlers/group/group-handlers.ts';
import { EMPTY_IMAGE } from '../../../../src/metadata/image.ts';
import type { RequestContext } from '../../../../src/network/server/handler.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';

it('share group requests are rejected when the feature is disabled', async () => {
  const rows = groupHandlers({ image: () => EMPTY_IMAGE } as GroupHandlerDeps).filter(({ name }) =>
    name.includes('ShareGroup'),
  );
  expect(rows).toHaveLength(5);
  for (const { handle, name } of rows) {
    const asked = async () => handle({ groupId: 's', groups: [], topics: [] } as never, {} as RequestContext);
    await expect(asked(), name).rejects.toMatchObject({ code: ErrorCode.UNSUPPORTED_VERSION });
  }
});
