/**
 * IAM authentication for Amazon MSK. An IAM listener accepts two mechanisms with the same identities and policies: Java's
 * AWS_MSK_IAM, and OAUTHBEARER with a signed token. AWS's signer for JavaScript creates only the token, so OAUTHBEARER is
 * used whichever of the two is configured.
 */
import { causeText } from '../../base/logger.ts';
import { ConfigError } from '../../config/config-error.ts';
import {
  AWS_SIGNER_PACKAGE,
  type AwsCredentials,
  type AwsSigner,
  environmentRegion,
  loadAwsSigner,
  type SignedToken,
} from '../../runtime/net/aws-signer.ts';
import type { Clock, Runtime } from '../../runtime/runtime.ts';
import { bearerLogin, tokenInTime } from '../oauth/token-login.ts';
import { type SaslLogin, TokenError } from '../sasl/client-login.ts';
import type { JaasModule } from '../sasl/jaas.ts';

/** The AWS identity to authenticate as. Without `profile`, `roleArn` or `credentials`, the SDK's default chain provides it. */
export interface AwsIdentity {
  /** The cluster's region. Defaults to the region in the broker's host name, and then to `AWS_REGION`. */
  readonly region?: string | undefined;
  /** A profile in the shared AWS configuration files. */
  readonly profile?: string | undefined;
  /** A role to assume with the default credentials. */
  readonly roleArn?: string | undefined;
  /** The session name for an assumed role. */
  readonly roleSessionName?: string | undefined;
  /** Returns the credentials, for example a provider from `@aws-sdk/credential-providers`. */
  readonly credentials?: (() => Promise<AwsCredentials>) | undefined;
}

/** Matches provisioned and serverless brokers, such as `b-1.orders.a1b2c3.c2.kafka.eu-west-1.amazonaws.com`. */
const MSK_HOST = /\.kafka(?:-serverless)?\.([a-z]+(?:-[a-z]+)+-\d+)\.(?:amazonaws\.com(?:\.cn)?|api\.aws)\.?$/;

/** The fraction of a token's lifetime during which new connections reuse it. */
const REUSE_FRACTION = 0.8;

export function mskIamLogin(identity: AwsIdentity, runtime: Pick<Runtime, 'clock' | 'timers'>): SaslLogin {
  const signer = loadAwsSigner();
  if (signer === undefined) {
    throw new ConfigError(`IAM authentication needs the package ${AWS_SIGNER_PACKAGE}, which is not installed`, {
      hint: `install it next to kts or your bundle: npm install ${AWS_SIGNER_PACKAGE} (add -g if kts is installed globally)`,
    });
  }
  const tokens = new Map<string, () => Promise<string>>();
  const login = bearerLogin(async ({ host }) => {
    const region = identity.region ?? regionOf(host);
    const token =
      tokens.get(region) ??
      reused(() => tokenInTime('the AWS SDK', sign(signer, identity, region), runtime.timers), runtime.clock);
    tokens.set(region, token);
    return { value: await token() };
  });
  return { ...login, hint: 'check that the IAM policy allows kafka-cluster:Connect, and that the region is correct' };
}

function regionOf(host: string): string {
  const region = MSK_HOST.exec(host.toLowerCase())?.[1] ?? environmentRegion();
  if (region !== undefined) return region;
  const details = { hint: "set AWS_REGION to the cluster's region", retry: 'never' } as const;
  throw new TokenError(`cannot determine the AWS region from the host name ${host}`, details);
}

async function sign(signer: AwsSigner, identity: AwsIdentity, region: string): Promise<SignedToken> {
  const { credentials, profile, roleArn, roleSessionName: awsRoleSessionName } = identity;
  try {
    if (credentials !== undefined) {
      return await signer.generateAuthTokenFromCredentialsProvider({ region, awsCredentialsProvider: credentials });
    }
    if (profile !== undefined) return await signer.generateAuthTokenFromProfile({ region, awsProfileName: profile });
    if (roleArn === undefined) return await signer.generateAuthToken({ region, awsRoleSessionName });
    return await signer.generateAuthTokenFromRole({ region, awsRoleArn: roleArn, awsRoleSessionName });
  } catch (error) {
    const hint = 'check the credentials with: aws sts get-caller-identity';
    const reason = causeText(error).replace(/\s+/g, ' ');
    throw new TokenError(`cannot obtain AWS credentials: ${reason}`, { hint, retry: 'possible', cause: error });
  }
}

/** Shares a token between connections, because each new token may cost a request to AWS. A failure is not cached. */
function reused(create: () => Promise<SignedToken>, clock: Clock): () => Promise<string> {
  let current: Promise<string> | undefined;
  let refreshAtMs = 0;
  const refresh = async (): Promise<string> => {
    refreshAtMs = Number.POSITIVE_INFINITY;
    try {
      const { token, expiryTime } = await create();
      refreshAtMs = clock.nowMs() + (expiryTime - clock.nowMs()) * REUSE_FRACTION;
      return token;
    } catch (error) {
      refreshAtMs = 0;
      throw error;
    }
  };
  return () => {
    if (current === undefined || clock.nowMs() >= refreshAtMs) current = refresh();
    return current;
  };
}

/** These options select an identity or endpoint in a way that the signer cannot, so ignoring them would be unsafe. */
const UNSUPPORTED_OPTIONS: Readonly<Record<string, string>> = {
  awsRoleExternalId: 'set role_arn and external_id in an AWS profile, and name it with awsProfileName',
  awsRoleAccessKeyId: 'set role_arn and source_profile in an AWS profile, and name it with awsProfileName',
  awsShouldUseFips: 'remove it and set AWS_USE_FIPS_ENDPOINT=true',
  awsMskRegionProvider: 'remove it and set AWS_REGION',
};

/** Reads the identity from the options of AWS's JAAS login module. */
export function jaasIdentity({ options }: JaasModule): AwsIdentity {
  for (const [name, hint] of Object.entries(UNSUPPORTED_OPTIONS)) {
    if ((options.get(name) ?? 'false') === 'false') continue;
    throw new ConfigError(`the option ${name} of sasl.jaas.config is not supported`, { hint });
  }
  return {
    profile: options.get('awsProfileName'),
    roleArn: options.get('awsRoleArn'),
    roleSessionName: options.get('awsRoleSessionName'),
  };
}
