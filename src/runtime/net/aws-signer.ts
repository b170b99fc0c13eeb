/**
 * Loads AWS's token signer for Amazon MSK. The signer finds credentials in the environment, in files and over the
 * network. It is an optional peer dependency, because it installs much of the AWS SDK.
 */
import process from 'node:process';
import { installedPackages } from '../modules/installed-files.ts';

export const AWS_SIGNER_PACKAGE = 'aws-msk-iam-sasl-signer-js';

/** Temporary or long-term AWS credentials, as the providers of the AWS SDK return them. */
export interface AwsCredentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string | undefined;
  readonly expiration?: Date | undefined;
}

export interface SignedToken {
  readonly token: string;
  /** In milliseconds since the epoch. */
  readonly expiryTime: number;
}

type Sign<Options> = (options: { readonly region: string } & Options) => Promise<SignedToken>;
type SessionName = { readonly awsRoleSessionName?: string | undefined };

export interface AwsSigner {
  readonly generateAuthToken: Sign<SessionName>;
  readonly generateAuthTokenFromProfile: Sign<{ readonly awsProfileName: string }>;
  readonly generateAuthTokenFromRole: Sign<SessionName & { readonly awsRoleArn: string }>;
  readonly generateAuthTokenFromCredentialsProvider: Sign<{ awsCredentialsProvider(): Promise<AwsCredentials> }>;
}

/** Returns undefined if the package is not installed. */
export function loadAwsSigner(): AwsSigner | undefined {
  const load = installedPackages();
  try {
    load.resolve(AWS_SIGNER_PACKAGE);
  } catch {
    return undefined;
  }
  return load(AWS_SIGNER_PACKAGE) as AwsSigner;
}

/** Returns the region that the AWS tools' environment variables select. */
export function environmentRegion(): string | undefined {
  return process.env['AWS_REGION'] || process.env['AWS_DEFAULT_REGION'] || undefined;
}
