import { CANARIES } from './canaries.ts';
import { expectCaught } from './expect-caught.ts';

/** The other half, so that two cores share them. */
expectCaught(CANARIES.filter((_, i) => i % 2 === 1));
