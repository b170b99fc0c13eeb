/**
 * The server side of OAUTHBEARER (RFC 7628). The client sends its token in one message. If the token is invalid, the
 * client acknowledges the error with one byte and is then rejected.
 */
import { accepted, rejected, type SaslServer, type SaslStep } from '../sasl/sasl-server.ts';
import type { InvalidToken, ValidateToken } from './token-validators.ts';

const PAIR = String.raw`[A-Za-z]+=[\x21-\x7e \t\r\n]+\x01`;
const MESSAGE = new RegExp(String.raw`^n,(?:a=((?:[^=,\x01]|=2C|=3D)+))?,\x01((?:${PAIR})*)\x01$`);
const BEARER = /(?:^|\x01)auth=bearer +([-_~+/.a-zA-Z0-9]+=*)\x01/i;
const ACKNOWLEDGED = '\x01';

function statusText({ status, scope }: InvalidToken): string {
  return scope === undefined ? `{"status":"${status}"}` : `{"status":"${status}", "scope":"${scope}"}`;
}

export class OAuthBearerServer implements SaslServer {
  readonly #validate: ValidateToken;
  #rejection: string | null = null;

  constructor(validate: ValidateToken) {
    this.#validate = validate;
  }

  async evaluate(message: Buffer): Promise<SaslStep> {
    const text = message.toString('utf8');
    if (text === ACKNOWLEDGED && this.#rejection !== null) return rejected(this.#rejection);
    const [, authorizationId, pairs = ''] = MESSAGE.exec(text) ?? [];
    const token = BEARER.exec(pairs)?.[1];
    if (token === undefined) return rejected();
    const found = await this.#validate(token);
    if ('status' in found) {
      this.#rejection = statusText(found);
      return { response: Buffer.from(this.#rejection) };
    }
    const { name, expiresAtMs } = found;
    if (authorizationId !== undefined && authorizationId !== name) {
      return rejected(
        `Authentication failed: Client requested an authorization id (${authorizationId}) that is different from the token's principal name (${name})`,
      );
    }
    return accepted({ principal: { type: 'User', name }, expiresAtMs });
  }
}
