/** The options of `new Kafka()`: addresses, security, retries and logging. */
import type { Socket } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import type { KerberosLogin } from '../../../client/options/kerberos-option.ts';
import type { logLevel } from '../enums.ts';

/** Returns the bootstrap addresses. It is called on connect, and again while no broker responds. */
export type BrokersFunction = () => string[] | Promise<string[]>;

/** The options of `new Kafka()`. All times are in milliseconds. */
export interface KafkaConfig {
  /** `host:port` addresses. */
  brokers: string[] | BrokersFunction;
  clientId?: string;
  /** Enables TLS. An object is passed to `tls.connect`. */
  ssl?: ConnectionOptions | boolean;
  /** The mechanism `gssapi` is not in kafkajs. */
  sasl?: SASLOptions | Mechanism | KerberosLogin;
  socketFactory?: ISocketFactory;
  /** Defaults to 1000. */
  connectionTimeout?: number;
  /** Defaults to 10000. */
  authenticationTimeout?: number;
  /** Has no effect: a session is renewed after 85 to 95% of its lifetime. */
  reauthenticationThreshold?: number;
  /** Defaults to 30000. */
  requestTimeout?: number;
  /** Set to false to wait for responses indefinitely. */
  enforceRequestTimeout?: boolean;
  retry?: RetryOptions;
  logLevel?: logLevel;
  logCreator?: logCreator;
  /** False turns off the built-in OpenTelemetry spans and metrics. Not in kafkajs. */
  tracing?: boolean | { recordKeys?: boolean };
}

/** Exponential backoff. */
export interface RetryOptions {
  /** Defaults to 5. */
  retries?: number;
  /** The first delay. Defaults to 300 ms. */
  initialRetryTime?: number;
  /** The longest delay. Defaults to 30000 ms. */
  maxRetryTime?: number;
  /** The growth of the delay. Defaults to 2. */
  multiplier?: number;
  /** The random part of the delay. Defaults to 0.2. */
  factor?: number;
  /** Decides whether a consumer restarts after a retriable error has crashed it. */
  restartOnFailure?: (error: Error) => Promise<boolean>;
}

/** The argument of a socket factory. */
export interface ISocketFactoryArgs {
  host: string;
  port: number;
  ssl: ConnectionOptions;
  /** Must be called once the socket is connected. */
  onConnect: () => void;
}

/** Opens the socket to a broker, for example through a proxy. */
export type ISocketFactory = (target: ISocketFactoryArgs) => Socket;

/** An OAuth token. */
export interface OauthbearerProviderResponse {
  value: string;
  extensions?: Record<string, string>;
}

type Password = { username: string; password: string };

/** The credentials of each built-in SASL mechanism. */
export interface SASLMechanismOptionsMap {
  plain: Password & { authorizationIdentity?: string };
  'scram-sha-256': Password;
  'scram-sha-512': Password;
  oauthbearer: { oauthBearerProvider: () => Promise<OauthbearerProviderResponse> };
  aws: { authorizationIdentity: string; accessKeyId: string; secretAccessKey: string; sessionToken?: string };
}

/** The built-in SASL mechanisms. */
export type SASLMechanism = keyof SASLMechanismOptionsMap;
/** The options of the named mechanisms. */
export type SASLMechanismOptions<Name> = Extract<SASLOptions, { mechanism: Name }>;
/** A built-in SASL mechanism with its credentials. */
export type SASLOptions = {
  [Name in SASLMechanism]: { mechanism: Name } & SASLMechanismOptionsMap[Name];
}[SASLMechanism];

/** Encodes what a custom mechanism sends. */
export type SaslAuthenticationRequest = { encode: () => Buffer | Promise<Buffer> };
/** Reads what a custom mechanism receives. */
export type SaslAuthenticationResponse<Result> = {
  decode: (bytes: Buffer) => Buffer | Promise<Buffer>;
  parse: (decoded: Buffer) => Result;
};

/** One exchange of a custom mechanism. The bytes in both directions start with their length as a 32-bit integer. */
export type SaslAuthenticateArgs<Result> = {
  request: SaslAuthenticationRequest;
  response?: SaslAuthenticationResponse<Result>;
};

/** The argument of a custom mechanism's provider. */
export type AuthenticationProviderArgs = {
  host: string;
  port: number;
  logger: Logger;
  // biome-ignore lint/suspicious/noConfusingVoidType: programs implement this signature with functions that return void
  saslAuthenticate: <Result>(exchange: SaslAuthenticateArgs<Result>) => Promise<Result | void>;
};

/** Authenticates one connection. */
export type Authenticator = { authenticate: () => Promise<void> };

/** A custom SASL mechanism. */
export type Mechanism = {
  mechanism: string;
  authenticationProvider: (connection: AuthenticationProviderArgs) => Authenticator;
};

/** The text of a log entry, with any extra fields. */
export interface LoggerEntryContent {
  readonly timestamp: string;
  readonly message: string;
  // biome-ignore lint/suspicious/noExplicitAny: log creators read extra fields without narrowing them
  [field: string]: any;
}

/** The argument of a log function. */
export interface LogEntry {
  namespace: string;
  level: logLevel;
  label: string;
  log: LoggerEntryContent;
}

/** Returns the function that writes log entries. */
export type logCreator = (level: logLevel) => (entry: LogEntry) => void;

type LogMethod = (message: string, extra?: object) => void;

/** The logger of a client, producer, consumer or admin client. */
export type Logger = {
  error: LogMethod;
  warn: LogMethod;
  info: LogMethod;
  debug: LogMethod;
  namespace: (name: string, level?: logLevel) => Logger;
  setLogLevel: (level: logLevel) => void;
};
