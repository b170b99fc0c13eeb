/** A host that runs one group member at a time. Members crash, pause or leave, and are replaced. */
import type { Seeded } from '../../../src/base/seeded.ts';
import type { SimHost } from '../../support/sim/sim-host.ts';
import type { SimProcess } from '../../support/sim/sim-process.ts';
import { WORLD_OWNER } from '../../support/sim/world.ts';

/** The possible pauses of a member. Its session timeout is 6 seconds. */
const PAUSE_DURATIONS_MS = [500, 4_000, 9_000];
const STAYS_MS = [300, 2_000, 8_000];

export interface GroupMember {
  /** Leaves the group when `isOver`. */
  run(isOver: () => boolean): Promise<void>;
}

export class Seat<Member extends GroupMember> {
  readonly host: SimHost;
  readonly #random: Seeded;
  readonly #makeMember: (process: SimProcess, name: string) => Member;
  #life: { readonly member: Member; isOver: boolean } | null = null;
  #lives = 0;

  constructor(host: SimHost, makeMember: (process: SimProcess, name: string) => Member) {
    this.host = host;
    this.#random = host.world.random.fork(`seat/${host.name}`);
    this.#makeMember = makeMember;
  }

  /** Null while there is no member or the member is leaving. */
  get member(): Member | null {
    return this.#life?.isOver === false ? this.#life.member : null;
  }

  /** Replaces members until `untilMs`. The last one stays. */
  start(untilMs: number): void {
    const { world } = this.host;
    world.after(0, WORLD_OWNER, 'member', () => this.#begin());
    const next = () => {
      const ms = this.#random.pick(STAYS_MS) * this.#random.between(0.5, 1.5);
      const isLast = world.nowMs + ms > untilMs;
      world.after(isLast ? untilMs - world.nowMs : ms, WORLD_OWNER, 'member', () => {
        if (this.member === null) this.#begin();
        else if (!isLast) this.#change();
        if (!isLast) next();
      });
    };
    next();
  }

  finish(): void {
    if (this.#life !== null) this.#life.isOver = true;
  }

  #change(): void {
    const { host } = this;
    if (this.#random.chance(0.3)) {
      if (host.process !== null) host.process.heldUntilMs = host.world.nowMs + this.#random.pick(PAUSE_DURATIONS_MS);
    } else if (this.#random.chance(0.4)) this.finish();
    else {
      host.crash('kill');
      this.#life = null;
    }
  }

  #begin(): void {
    const { host } = this;
    if (host.process !== null) host.exit();
    host.world.behind(() => {
      const process = host.boot();
      const life = { member: this.#makeMember(process, `${host.name}.${++this.#lives}`), isOver: false };
      this.#life = life;
      life.member
        .run(() => life.isOver)
        .catch((error: unknown) => {
          const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
          host.world.fail(`a member of a group ended: ${text}`);
        });
    });
  }
}
