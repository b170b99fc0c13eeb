/** The credential providers of the AWS SDK. `scripts/build/aws-providers.ts` bundles this file once for all builds. */
import { fromIni } from '@aws-sdk/credential-provider-ini';
import { fromWebToken } from '@aws-sdk/credential-provider-web-identity';
import { externalDataInterceptor } from '@smithy/core/config';
import { cancellableExec, withSignal } from '../../runtime/process/cancellable-exec.ts';

// The SDK has no option that ends a `credential_process`. This hook is internal, so the version is pinned and tested.
externalDataInterceptor.interceptToken('exec', cancellableExec);

export const awsProviders: {
  readonly fromIni: typeof fromIni;
  readonly fromWebToken: typeof fromWebToken;
  readonly withSignal: typeof withSignal;
} = { fromIni, fromWebToken, withSignal };
