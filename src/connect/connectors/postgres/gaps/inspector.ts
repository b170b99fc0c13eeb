/** Surveys the catalog whenever it has changed, and adds missing tables to a filtered publication. */
import { causeText } from '../../../../base/logger.ts';
import { RetriableError } from '../../../plugin/plugin.ts';
import { type Database, SqlError } from '../../database/database.ts';
import { quoteName } from '../../database/sql-text.ts';
import { Catalog } from '../catalog.ts';
import { publishTable } from '../replication/publication.ts';
import type { Session } from '../session.ts';
import type { RowAge } from './fingerprint.ts';
import { obstacleOf } from './obstacles.ts';
import { catalogVersion, type Survey, type SurveyedRelation, takeSurvey } from './survey.ts';

/** A check delays the stream, so it does not wait for a migration. */
const LOCK_TIMEOUT = "SET lock_timeout = '100ms'";
const PROBED_ROWS = 1000;

export class Inspector {
  readonly #session: Session;
  readonly #database: Database;
  readonly #serverVersion: number;
  #catalogVersion = '';

  constructor(session: Session, database: Database, serverVersion: number) {
    this.#session = session;
    this.#database = database;
    this.#serverVersion = serverVersion;
  }

  /** Finds the gaps since the previous check. With `isBaseline`, the stored fingerprints are replaced unseen. */
  async check(isBaseline = false): Promise<void> {
    const { settings, coverage, context } = this.#session;
    let failure: string | null = null;
    try {
      const version = await catalogVersion(this.#database, this.#serverVersion);
      if (version === this.#catalogVersion) return;
      await this.#database.query(LOCK_TIMEOUT);
      const survey = await this.#update(isBaseline);
      if (settings.publicationMode === 'filtered' && (await this.#publishMissing(survey))) await this.#update(false);
      this.#catalogVersion = version;
    } catch (error) {
      if (!(error instanceof RetriableError || error instanceof SqlError)) throw error;
      // This throws unless the connection is intact.
      await this.#database.query('ROLLBACK');
      this.#catalogVersion = '';
      failure = `the check for missed changes has failed, and will be repeated: ${error.message}`;
    }
    await this.#database.query('SET lock_timeout = 0');
    coverage.show();
    context.setWarning?.('check', failure);
  }

  async #update(isBaseline: boolean): Promise<Survey> {
    const survey = await takeSurvey(this.#database, this.#session.settings, this.#serverVersion);
    await this.#session.coverage.update(survey, isBaseline ? null : (relation) => this.#probe(relation));
    return survey;
  }

  /** Returns whether the publication may have changed. */
  async #publishMissing({ tables, publication }: Survey): Promise<boolean> {
    const { settings } = this.#session;
    const missing = tables.filter((table) => obstacleOf(table, publication, settings) === 'unpublished');
    if (publication === null || missing.length === 0) return false;
    const all = await new Catalog(this.#database).tables();
    for (const { id, oid } of missing) {
      await publishTable(this.#database, settings.publication, all, oid).catch((error: unknown) => {
        if (error instanceof RetriableError) throw error;
        this.#session.warnOnce(`cannot add ${id} to publication '${settings.publication}': ${causeText(error)}`);
      });
    }
    return true;
  }

  /** A rewrite also rebuilds the indexes, whose catalog rows change less often than the table's. */
  async #probe({ oid, schema, name }: SurveyedRelation): Promise<RowAge> {
    const sql = `
      SELECT CASE WHEN bool_or(r.age > ALL (c.ages)) THEN 'older' WHEN bool_or(r.age = ANY (c.ages)) THEN 'rewritten' END
      FROM (SELECT age(xmin) FROM ONLY ${quoteName(schema, name)} LIMIT ${PROBED_ROWS}) r, (
        SELECT array_agg(age(xmin)) AS ages FROM pg_class
        WHERE oid = ${oid} OR oid IN (SELECT indexrelid FROM pg_index WHERE indrelid = ${oid})) c`;
    try {
      return ((await this.#database.query(sql))[0]?.[0] ?? 'newer') as RowAge;
    } catch (error) {
      // Nothing shows that the rewrite of a table that cannot be read was harmless.
      if (error instanceof SqlError) return 'rewritten';
      throw error;
    }
  }
}
