/** One connection per user, opened on the first request. */
import { saslAuthenticateRequest, saslAuthenticateResponse } from '../../../src/protocol/messages/sasl-authenticate.ts';
import { saslHandshakeRequest, saslHandshakeResponse } from '../../../src/protocol/messages/sasl-handshake.ts';
import { RawConnection } from '../../support/raw-connection.ts';
import type { Send } from './run-cases.ts';

export class UserConnections {
  readonly #address: string;
  readonly #open = new Map<string, Promise<RawConnection>>();

  constructor(address: string) {
    this.#address = address;
  }

  readonly send: Send = async (userName, { request, response }, version, body) => {
    const connection = this.#open.get(userName) ?? this.#authenticate(userName);
    this.#open.set(userName, connection);
    return (await connection).send(request, response, version, body as never);
  };

  async #authenticate(userName: string): Promise<RawConnection> {
    const connection = await RawConnection.open(this.#address);
    await connection.send(saslHandshakeRequest, saslHandshakeResponse, 1, { mechanism: 'PLAIN' });
    const authBytes = Buffer.from(`\0${userName}\0${userName}`);
    const response = await connection.send(saslAuthenticateRequest, saslAuthenticateResponse, 2, { authBytes });
    if (response.errorCode !== 0) throw new Error(`${userName} failed to authenticate: ${response.errorMessage}`);
    return connection;
  }

  async close(): Promise<void> {
    for (const connection of this.#open.values()) (await connection).close();
  }
}
