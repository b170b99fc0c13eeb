/** The one time zone in which a query reads and prints times. */
import { EXIT, KtsError } from '../../base/kts-error.ts';
import { BoundedMap, getOrCreate } from '../../base/maps.ts';
import { DAY_MS, LOCAL_ZONE, namedZone, type TimeZone } from '../../base/time-zone.ts';

const MAX_CACHED_DAYS = 100_000;

/** The first call takes some milliseconds, because it loads the zones. */
export const localZoneName = (): string => Intl.DateTimeFormat().resolvedOptions().timeZone;

/** Returns the local zone if there is no name. */
export function queryZone(name: string | undefined): TimeZone {
  if (name === undefined) return LOCAL_ZONE;
  const zone = namedZone(name);
  if (zone === undefined)
    throw new KtsError(`unknown time zone '${name}'`, {
      exitCode: EXIT.usage,
      hint: 'use a name such as UTC or Asia/Shanghai, or an offset such as +08:00',
    });
  // A named zone is too slow to ask for each record. The offset is undefined for a day on which it changes.
  const offsets = new BoundedMap<number, number | undefined>(MAX_CACHED_DAYS);
  const offsetOn = (day: number) => (zone(day * DAY_MS) === zone((day + 1) * DAY_MS) ? zone(day * DAY_MS) : undefined);
  return (ms) => {
    const day = Math.floor(ms / DAY_MS);
    return getOrCreate(offsets, day, () => offsetOn(day)) ?? zone(ms);
  };
}
