/** The store of the simulation must behave like the real ones. */
import { describe } from 'vitest';
import { MemoryStore } from '../support/memory-store.ts';
import { storeContract } from './store-contract.ts';

describe('the store in memory', () => storeContract(async () => new MemoryStore()));
