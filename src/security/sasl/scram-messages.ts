/**
 * Formats and parses the four SCRAM messages as Kafka does. The parsers return undefined for an invalid message.
 * Extensions are ignored, except for `tokenauth=true`, which marks a delegation token.
 */

const VALUE = String.raw`[\x01-\x2b\x2d-\x7f]+`;
const PRINTABLE = String.raw`[\x21-\x2b\x2d-\x7e]+`;
/**
 * RFC 5802 allows any character in a name. Kafka's broker lets non-ASCII names be created, but rejects them at
 * authentication.
 */
const SASL_NAME = String.raw`(?:[\x01-\x2b\x2d-\x3c\x3e-\uffff]|=2C|=3D)+`;
const BASE64 = `(?:[a-zA-Z0-9/+]{4})*(?:[a-zA-Z0-9/+]{3}=|[a-zA-Z0-9/+]{2}==)?`;
const EXTENSIONS = `(?:,[A-Za-z]+=${VALUE})*`;

const CLIENT_FIRST = new RegExp(
  `^(n,(?:a=(${SASL_NAME}))?,)((?:m=${VALUE},)?n=(${SASL_NAME}),r=(${PRINTABLE})(${EXTENSIONS}))$`,
);
const SERVER_FIRST = new RegExp(`^(?:m=${VALUE},)?r=(${PRINTABLE}),s=(${BASE64}),i=([0-9]+)${EXTENSIONS}$`);
const CLIENT_FINAL = new RegExp(`^(c=(${BASE64}),r=(${PRINTABLE})${EXTENSIONS}),p=(${BASE64})$`);
const SERVER_FINAL = new RegExp(`^(?:e=(${VALUE})|v=(${BASE64}))${EXTENSIONS}$`);

export interface ClientFirst {
  readonly username: string;
  /** If empty, the user name is the authorization id. */
  readonly authorizationId: string;
  readonly nonce: string;
  readonly isToken: boolean;
  /** The client-first-message-bare, which the proof covers. */
  readonly bare: string;
}

export interface ServerFirst {
  readonly nonce: string;
  readonly salt: Buffer;
  readonly iterations: number;
}

export interface ClientFinal {
  readonly nonce: string;
  readonly proof: Buffer;
  readonly withoutProof: string;
}

/** Escapes commas and equals signs, which delimit a message's fields. */
function saslName(username: string): string {
  return username.replaceAll('=', '=3D').replaceAll(',', '=2C');
}

function usernameOf(name: string): string {
  return name.replaceAll('=2C', ',').replaceAll('=3D', '=');
}

/** `n,,` means no channel binding and no separate authorization id. */
const GS2_HEADER = 'n,,';

export function clientFirst(options: { username: string; nonce: string; isToken?: boolean }): {
  readonly message: string;
  readonly bare: string;
} {
  const extension = options.isToken ? ',tokenauth=true' : '';
  const bare = `n=${saslName(options.username)},r=${options.nonce}${extension}`;
  return { message: `${GS2_HEADER}${bare}`, bare };
}

export function readClientFirst(message: string): ClientFirst | undefined {
  const match = CLIENT_FIRST.exec(message);
  if (match === null) return undefined;
  const [, , authorizationId = '', bare = '', name = '', nonce = '', extensions = ''] = match;
  return {
    username: usernameOf(name),
    authorizationId: usernameOf(authorizationId),
    nonce,
    isToken: /,tokenauth=true(?:,|$)/i.test(extensions),
    bare,
  };
}

export function serverFirst({
  nonce,
  salt,
  iterations,
}: {
  nonce: string;
  salt: Uint8Array;
  iterations: number;
}): string {
  return `r=${nonce},s=${Buffer.from(salt).toString('base64')},i=${iterations}`;
}

export function readServerFirst(message: string): ServerFirst | undefined {
  const [, nonce = '', salt = '', iterations] = SERVER_FIRST.exec(message) ?? [];
  if (iterations === undefined) return undefined;
  return { nonce, salt: Buffer.from(salt, 'base64'), iterations: Number(iterations) };
}

/** The client-final message without its proof. The proof covers this text. */
export function clientFinalWithoutProof(nonce: string): string {
  return `c=${Buffer.from(GS2_HEADER).toString('base64')},r=${nonce}`;
}

export function clientFinal(withoutProof: string, proof: Uint8Array): string {
  return `${withoutProof},p=${Buffer.from(proof).toString('base64')}`;
}

export function readClientFinal(message: string): ClientFinal | undefined {
  const [, withoutProof = '', , nonce = '', proof] = CLIENT_FINAL.exec(message) ?? [];
  return proof === undefined ? undefined : { nonce, proof: Buffer.from(proof, 'base64'), withoutProof };
}

export function serverFinal(signature: Uint8Array): string {
  return `v=${Buffer.from(signature).toString('base64')}`;
}

/** Returns the server's signature or its error. */
export function readServerFinal(message: string): { readonly signature?: Buffer; readonly error?: string } | undefined {
  const match = SERVER_FINAL.exec(message);
  if (match === null) return undefined;
  const [, error, signature = ''] = match;
  return error === undefined ? { signature: Buffer.from(signature, 'base64') } : { error };
}

/** The AuthMessage, which both sides sign. */
export function authMessage(clientFirstBare: string, serverFirstText: string, clientFinalBare: string): string {
  return `${clientFirstBare},${serverFirstText},${clientFinalBare}`;
}
