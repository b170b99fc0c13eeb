import { expect, it } from 'vitest';
import { describeScramCredentials } from '../../../src/client/admin/scram.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { FakeCluster } from '../support/fake-cluster.ts';

it('gets the error of Apache Kafka, which never responds if it has to reject a null list of users', async () => {
  const cluster = new FakeCluster();
  const errorCode = ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
  cluster.fate = ({ body }) => (body.users === null ? 'hang' : 'answer');
  cluster.answers.set('DescribeUserScramCredentials', () => ({ errorCode, errorMessage: null, results: [] }));
  await expect(cluster.until(describeScramCredentials(cluster.view(), []), 1_000)).rejects.toMatchObject({
    code: errorCode,
  });
});
