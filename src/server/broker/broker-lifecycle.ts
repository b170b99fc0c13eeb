/**
 * The states of a broker towards the controller: registered, caught up, unfenced, sending heartbeats, and finally
 * released by a controlled shutdown. These alone decide whether clients are told of this broker.
 */
import { type Backoff, backoffMs } from '../../base/backoff.ts';
import { KtsError } from '../../base/kts-error.ts';
import type { Logger } from '../../base/logger.ts';
import type { Uuid } from '../../base/uuid.ts';
import type { ControllerChannel } from '../../broker/services.ts';
import { MV } from '../../metadata/features.ts';
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { brokerHeartbeatRequest, brokerHeartbeatResponse } from '../../protocol/messages/broker-heartbeat.ts';
import { brokerRegistrationRequest, brokerRegistrationResponse } from '../../protocol/messages/broker-registration.ts';
import type { Decoded, Encodable } from '../../protocol/schema.ts';
import type { Runtime, TimerHandle } from '../../runtime/runtime.ts';

type Registration = Encodable<typeof brokerRegistrationRequest>;
type HeartbeatResult = Decoded<typeof brokerHeartbeatResponse>;

export interface BrokerLifecycleOptions {
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly channel: ControllerChannel;
  readonly registration: Registration;
  readonly heartbeatIntervalMs: number;
  /**
   * How long a heartbeat waits for its answer. A controller that cannot commit does not answer, but it still has to
   * receive heartbeats.
   */
  readonly heartbeatTimeoutMs: number;
  /** `initial.broker.registration.timeout.ms`. */
  readonly registrationTimeoutMs: number;
  /** `controlled.shutdown.*`: how long a controlled shutdown may take. */
  readonly shutdownTimeoutMs: number;
  /** The offset of the last metadata record that this broker has applied. */
  readonly appliedOffset: () => number;
  readonly offlineLogDirs: () => readonly Uuid[];
  /** Those that get no new replicas. */
  readonly cordonedLogDirs: () => readonly Uuid[];
  /** The level of the cluster. */
  readonly metadataVersion: () => number;
  /** Describes where the controllers are expected and which one leads, for messages while the broker waits. */
  readonly describeQuorum: () => string;
  /** Whether so many voters are gone that no controller can be elected. */
  readonly isQuorumGone: () => Promise<boolean>;
}

const REGISTRATION_VERSION = 4;
const HEARTBEAT_VERSION = 2;
const CATCH_UP_RETRY_MS = 10;
const BACKOFF: Backoff = { firstMs: 20, maxMs: 1000 };
const SHUTDOWN_RETRY_MS = 20;
/** The pause after a heartbeat that got no answer. */
const HEARTBEAT_RETRY_MS = 100;
/**
 * A controlled shutdown ends when no controller has answered for this long, because the last nodes of a cluster that is
 * shut down have none. The time is long enough for the election of another controller.
 */
const SHUTDOWN_WITHOUT_CONTROLLER_MS = 5_000;
/** The interval at which a broker that waits for its release checks whether a controller can still come. */
const QUORUM_CHECK_MS = 500;
/** The interval at which a waiting broker logs what it waits for. */
const SAY_WAITING_MS = 5_000;

/** The states with Kafka's numbers. */
const BrokerState = {
  STARTING: 1,
  RECOVERY: 2,
  RUNNING: 3,
  PENDING_CONTROLLED_SHUTDOWN: 6,
  SHUTTING_DOWN: 7,
} as const;

export class BrokerLifecycle {
  readonly #options: BrokerLifecycleOptions;
  #epoch = -1;
  #timer: TimerHandle | null = null;
  #stopped = false;
  /**
   * The broker has asked for its release. Later heartbeats have to repeat that, since one without it would put a
   * released broker back into service.
   */
  #isLeaving = false;
  #wantFence = true;
  /** The last state that the start has reached. */
  #reached: number = BrokerState.STARTING;
  /** A change has to be reported that came while a heartbeat was under way. */
  #hurried = false;
  /** The controller does not know this broker, or knows it with another epoch. */
  #unknown = false;
  #waiting: TimerHandle | null = null;
  readonly #quorumGone = Promise.withResolvers<'no controller'>();
  /** The reason why the last registration failed, for messages. */
  #refusal = '';

  constructor(options: BrokerLifecycleOptions) {
    this.#options = options;
  }

  /** The state with Kafka's number. */
  get state(): number {
    if (this.#stopped) return BrokerState.SHUTTING_DOWN;
    return this.#isLeaving ? BrokerState.PENDING_CONTROLLED_SHUTDOWN : this.#reached;
  }

  /** -1 before the registration. */
  get brokerEpoch(): number {
    return this.#epoch;
  }

  /** Registers and waits until this broker has applied its own registration. */
  async start(): Promise<void> {
    this.#waitsFor('to be registered');
    try {
      await this.#register();
    } catch (error) {
      this.stop();
      throw error;
    }
    this.#waitsFor('to catch up with the metadata');
    while (!this.#stopped) {
      const answer = await this.#heartbeat(false);
      if (answer?.isCaughtUp) {
        this.#reached = BrokerState.RECOVERY;
        this.#say('The broker has caught up. Transitioning from STARTING to RECOVERY.');
        return;
      }
      await this.#pause(CATCH_UP_RETRY_MS);
    }
    throw new KafkaError(ErrorCode.BROKER_NOT_AVAILABLE, 'the node stops before its broker has caught up');
  }

  /** Asks the controller to unfence this broker, waits for that, and continues to send heartbeats. */
  async unfence(): Promise<void> {
    this.#wantFence = false;
    this.#waitsFor('to be unfenced');
    while (!this.#stopped) {
      const answer = await this.#heartbeat(false);
      if (answer && !answer.isFenced) break;
      await this.#pause(CATCH_UP_RETRY_MS);
    }
    if (this.#stopped) {
      throw new KafkaError(ErrorCode.BROKER_NOT_AVAILABLE, 'the node stops before its broker was unfenced');
    }
    this.#reached = BrokerState.RUNNING;
    this.#say('The broker has been unfenced. Transitioning from RECOVERY to RUNNING.');
    this.#waitsFor(null);
    this.#scheduleNext(this.#options.heartbeatIntervalMs);
  }

  /** Reports a change to the controller at once. */
  hurry(): void {
    if (this.#isLeaving || this.#stopped) return;
    if (this.#timer === null) this.#hurried = true;
    else this.#beat();
  }

  /** Returns once the controller has moved all leaderships away, or when no controller can do that. */
  async controlledShutdown(): Promise<void> {
    this.#isLeaving = true;
    this.#timer?.cancel();
    const { clock } = this.#options.runtime;
    let answeredAtMs = clock.monotonicMs();
    const giveUpAtMs = answeredAtMs + this.#options.shutdownTimeoutMs;
    void this.#watchQuorum();
    while (!this.#stopped && clock.monotonicMs() < giveUpAtMs) {
      const answer = await Promise.race([this.#heartbeat(true), this.#quorumGone.promise]);
      if (answer === 'no controller') break;
      // A broker that was unregistered leads nothing, and no controller will release it.
      if (answer?.shouldShutDown || this.#unknown) break;
      if (answer !== null) answeredAtMs = clock.monotonicMs();
      if (clock.monotonicMs() - answeredAtMs >= SHUTDOWN_WITHOUT_CONTROLLER_MS) {
        this.#options.logger.warn('No controller answers: the broker goes without being released');
        break;
      }
      await this.#pause(SHUTDOWN_RETRY_MS);
    }
    this.stop();
  }

  /** Ends the wait for a release early when it is certain that no controller can come. */
  async #watchQuorum(): Promise<void> {
    while (!this.#stopped) {
      await this.#pause(QUORUM_CHECK_MS);
      if (this.#stopped || !(await this.#options.isQuorumGone())) continue;
      this.#options.logger.warn('The controllers are gone: the broker goes without being released');
      this.#quorumGone.resolve('no controller');
      return;
    }
  }

  stop(): void {
    this.#stopped = true;
    this.#timer?.cancel();
    this.#waitsFor(null);
  }

  /** Logs at intervals what the start is waiting for. */
  #waitsFor(what: string | null): void {
    const { runtime, logger, describeQuorum } = this.#options;
    this.#waiting?.cancel();
    this.#waiting = null;
    if (what === null || this.#stopped) return;
    const say = (): void => {
      logger.info(`Waiting ${what}: ${describeQuorum()}${this.#refusal === '' ? '' : `; ${this.#refusal}`}`);
      this.#waiting = runtime.timers.after(SAY_WAITING_MS, say, { unref: true });
    };
    this.#waiting = runtime.timers.after(SAY_WAITING_MS, say, { unref: true });
  }

  async #register(): Promise<void> {
    const { runtime, registrationTimeoutMs, describeQuorum } = this.#options;
    const giveUpAtMs = runtime.clock.monotonicMs() + registrationTimeoutMs;
    for (let failures = 0; !this.#stopped; failures++) {
      const code = await this.#tryToRegister();
      if (code === ErrorCode.NONE || this.#stopped) return;
      const refused = `the controller refuses to register this broker: ${errorName(code)}`;
      if (code === ErrorCode.UNSUPPORTED_VERSION) throw new KafkaError(code, refused);
      if (code === ErrorCode.INCONSISTENT_CLUSTER_ID) {
        const own = `its log.dirs belong to cluster ${this.#options.registration.clusterId}`;
        throw new KafkaError(code, `${refused}; ${own}, the controllers to another one`);
      }
      if (runtime.clock.monotonicMs() >= giveUpAtMs) {
        throw new KtsError(`The broker could not be registered with the controller quorum: ${this.#refusal}.`, {
          hint: `Look at the controllers: ${describeQuorum()}.`,
        });
      }
      await this.#pause(backoffMs(BACKOFF, failures));
    }
  }

  async #tryToRegister(): Promise<number> {
    const { channel, registration } = this.#options;
    let reason = '';
    const answer = await channel
      .send(brokerRegistrationRequest, brokerRegistrationResponse, REGISTRATION_VERSION, registration)
      .catch((error: unknown) => {
        reason = (error as Error).message;
        return { errorCode: codeOf(error), brokerEpoch: -1 };
      });
    if (answer.errorCode === ErrorCode.NONE) {
      this.#epoch = answer.brokerEpoch;
      this.#refusal = '';
      this.#say(`Successfully registered broker ${registration.brokerId} with broker epoch ${this.#epoch}`);
    } else this.#refused(reason || `the controller returned error ${errorName(answer.errorCode)}`);
    return answer.errorCode;
  }

  /** Logs a reason only once. */
  #refused(reason: string): void {
    if (this.#refusal === reason || this.#stopped) return;
    this.#refusal = reason;
    this.#say(`Unable to register broker ${this.#options.registration.brokerId} because ${reason}`);
  }

  /** Returns null when the controller has not answered or is no longer the active one; the caller tries again. */
  async #heartbeat(wantShutDown: boolean): Promise<HeartbeatResult | null> {
    const { registration, logger } = this.#options;
    // A heartbeat that waits for another controller must not arrive after the one that asks for the release.
    const isWanted = (): boolean => wantShutDown || !this.#isLeaving;
    if (!isWanted()) return null;
    try {
      const answer = await this.#inTime(this.#sendHeartbeat(wantShutDown, isWanted));
      if (answer.errorCode === ErrorCode.NONE) {
        this.#unknown = false;
        return answer;
      }
      const isUnknown =
        answer.errorCode === ErrorCode.STALE_BROKER_EPOCH || answer.errorCode === ErrorCode.BROKER_ID_NOT_REGISTERED;
      this.#unknown = isUnknown;
      if (isUnknown && isWanted() && !wantShutDown) await this.#register();
      return null;
    } catch (error) {
      if (!isWanted()) return null;
      logger.warn(`Broker ${registration.brokerId} sent a heartbeat that failed: ${String((error as Error).message)}`);
      return null;
    }
  }

  #sendHeartbeat(wantShutDown: boolean, isWanted: () => boolean): Promise<HeartbeatResult> {
    const { channel, registration, appliedOffset, offlineLogDirs, cordonedLogDirs, metadataVersion } = this.#options;
    // Controllers of Kafka before 4.3 have no place for it.
    const isSilent = this.#wantFence || metadataVersion() < MV.cordonedDirs;
    const heartbeat = {
      brokerId: registration.brokerId,
      brokerEpoch: this.#epoch,
      currentMetadataOffset: appliedOffset(),
      wantFence: this.#wantFence,
      wantShutDown,
      offlineLogDirs: offlineLogDirs(),
      cordonedLogDirs: isSilent ? null : cordonedLogDirs(),
    };
    return channel.send(brokerHeartbeatRequest, brokerHeartbeatResponse, HEARTBEAT_VERSION, heartbeat, isWanted);
  }

  /** The lines have Kafka's text, for which test harnesses wait. */
  #say(line: string): void {
    this.#options.logger.info(`[BrokerLifecycleManager id=${this.#options.registration.brokerId}] ${line}`);
  }

  #scheduleNext(afterMs: number): void {
    if (this.#isLeaving || this.#stopped) return;
    const delayMs = this.#hurried ? 0 : afterMs;
    this.#hurried = false;
    this.#timer = this.#options.runtime.timers.after(delayMs, () => this.#beat());
  }

  #beat(): void {
    this.#timer?.cancel();
    this.#timer = null;
    const { heartbeatIntervalMs } = this.#options;
    const retryMs = Math.min(HEARTBEAT_RETRY_MS, heartbeatIntervalMs);
    void this.#heartbeat(false).then((answer) => this.#scheduleNext(answer === null ? retryMs : heartbeatIntervalMs));
  }

  #inTime<T>(sent: Promise<T>): Promise<T> {
    const { runtime, heartbeatTimeoutMs } = this.#options;
    return new Promise((resolve, reject) => {
      const late = () => reject(new KafkaError(ErrorCode.REQUEST_TIMED_OUT, 'the controller did not answer in time'));
      const timer = runtime.timers.after(heartbeatTimeoutMs, late, { unref: true });
      sent.then(resolve, reject).finally(() => timer.cancel());
    });
  }

  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => this.#options.runtime.timers.after(ms, resolve));
  }
}

function codeOf(error: unknown): number {
  if (error instanceof KafkaError) return error.code;
  throw error;
}
