/** The credential providers of the AWS SDK. `scripts/build/aws-providers.ts` bundles this file once for all builds. */
import { fromHttp } from '@aws-sdk/credential-provider-http';
import { fromIni } from '@aws-sdk/credential-provider-ini';
import { fromWebToken } from '@aws-sdk/credential-provider-web-identity';
import { fromInstanceMetadataSource } from '@smithy/credential-provider-imds';

export const awsProviders = { fromHttp, fromIni, fromWebToken, fromInstanceMetadataSource };
