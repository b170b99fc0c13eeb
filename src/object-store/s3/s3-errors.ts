/** Turns a failed request into an ObjectStoreError that says what is wrong and what to do. */
import { excerpt } from '../../base/excerpt.ts';
import { printable } from '../../base/printable.ts';
import { ObjectStoreError, type StoreFailure } from '../object-store.ts';
import type { Credentials } from './credentials.ts';
import { textOf, type Xml } from './xml.ts';

/** The IAM actions, with the verb for messages. */
export const ACTIONS = {
  GetObject: 'read',
  PutObject: 'write',
  DeleteObject: 'remove',
  ListBucket: 'list',
  ListBucketMultipartUploads: 'list the uploads of',
  AbortMultipartUpload: 'abort the upload of',
} as const;
export type Action = keyof typeof ACTIONS;

export class S3Error extends ObjectStoreError {
  /** Zero if there was no response. */
  readonly status: number;
  /** S3's error code, or an empty string. */
  readonly code: string;
  /** Set if an earlier attempt has failed, and may have taken effect all the same. */
  wasRetried = false;

  constructor(failure: StoreFailure, message: string, { status, code } = { status: 0, code: '' }) {
    super(failure, printable(message));
    this.status = status;
    this.code = code;
  }
}

export interface Attempt {
  readonly action: Action;
  /** The URL of the object or the prefix. */
  readonly subject: string;
  readonly origin: string;
  readonly credentials: Credentials;
}

const THROTTLED = /^(?:SlowDown|Throttling|RequestLimitExceeded|TooManyRequests)/;
/** A wrong digest means that the bytes changed on the way. */
const TRANSIENT =
  /^(?:InternalError|ServiceUnavailable|RequestTimeout|BadDigest|IncompleteBody|OperationAborted|ConditionalRequestConflict|NoSuchUpload)$/;
const BAD_CREDENTIALS = /^(?:ExpiredToken|InvalidToken|TokenRefreshRequired|InvalidAccessKeyId|SignatureDoesNotMatch)$/;
const WRONG_REGION = /^(?:AuthorizationHeaderMalformed|IllegalLocationConstraintException)$/;
const TLS_ERROR = /CERT|^UNABLE_TO_|^ERR_TLS|^ERR_SSL_WRONG_VERSION/;

export const hasStatus = (error: unknown, status: number): boolean =>
  error instanceof S3Error && error.status === status;
export const isThrottled = ({ status, code }: S3Error): boolean =>
  status === 503 || status === 429 || THROTTLED.test(code);
export const hasBadCredentials = ({ code }: S3Error): boolean => BAD_CREDENTIALS.test(code);

function hintFor({ action, origin, credentials }: Attempt, status: number, code: string): string {
  if (code === 'NoSuchBucket') return `create the bucket at ${origin}, or correct its name`;
  if (code === 'RequestTimeTooSkewed') return "correct this machine's clock";
  if (code === 'SecondLevelDomainForbidden') return 'turn off path-style access, with path-style=false in the URL';
  if (code === 'InvalidObjectState') return 'restore the object from its archive storage class';
  if (BAD_CREDENTIALS.test(code)) return `check the credentials from ${credentials.source}`;
  if ((status >= 300 && status < 400) || WRONG_REGION.test(code)) return "set the bucket's region, or its endpoint";
  if (code === '') return `check that ${origin} is an S3 endpoint`;
  return status === 403 ? `allow s3:${action} for the credentials from ${credentials.source}` : '';
}

/** Quotes only the code and the message, because other fields repeat the request with its session token. */
export function responseError(attempt: Attempt, status: number, xml: Xml | undefined): S3Error {
  const { action, subject, credentials } = attempt;
  const code = (xml?.name === 'Error' && textOf(xml, 'Code')) || '';
  // Only this code means `missing`: a proxy's page or a missing bucket has the same status.
  if (code === 'NoSuchKey') return new S3Error('missing', `${subject} does not exist`, { status, code });
  let said = textOf(xml, 'Message') ?? '';
  for (const secret of [credentials.secretAccessKey, credentials.sessionToken])
    said = said.replaceAll(secret ?? '\0', '…');
  const reason = code === '' ? `HTTP status ${status}` : excerpt(code);
  const detail = said === '' || BAD_CREDENTIALS.test(code) ? '' : ` (${excerpt(said.replace(/\.$/, ''), 300)})`;
  const isTransientStatus = status < 300 || status === 408 || status === 429 || (status >= 500 && status !== 501);
  const mayPass = isTransientStatus || TRANSIENT.test(code) || THROTTLED.test(code);
  const hint = mayPass ? '' : hintFor(attempt, status, code);
  const message = `cannot ${ACTIONS[action]} ${subject}: ${reason}${detail}${hint && `; ${hint}`}`;
  return new S3Error(mayPass ? 'unavailable' : 'rejected', message, { status, code });
}

export function networkError({ action, subject, origin }: Attempt, error: unknown, route: string): S3Error {
  const { code = '', message } = error as { code?: string; message: string };
  const start = `cannot ${ACTIONS[action]} ${subject} at ${origin}${route}`;
  if (code === 'EPROTO' || code.includes('WRONG_VERSION')) {
    return new S3Error('unavailable', `${start}: the TLS handshake failed; check whether the endpoint uses http://`);
  }
  if (TLS_ERROR.test(code)) {
    const hint = "check the endpoint's certificate, or name its CA in AWS_CA_BUNDLE";
    return new S3Error('rejected', `${start}: ${message.replace(/;.*/s, '')}; ${hint}`);
  }
  // An AggregateError, which Node throws for a host with several addresses, has a code but no message.
  return new S3Error('unavailable', `${start}: ${message || code}`);
}
