/**
 * Goal: the migration tools of Knex, Kysely and Sequelize work, and so do their queries on the migrated tables.
 * Method: each migrates a database of a server in memory up, uses it, and migrates it down.
 */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { type Knex, knex } from 'knex';
import { type Generated, Kysely, MysqlDialect, sql } from 'kysely';
import { jsonArrayFrom } from 'kysely/helpers/mysql';
import { type Migration, Migrator, NO_MIGRATIONS } from 'kysely/migration';
import { createPool } from 'mysql2';
import { createConnection } from 'mysql2/promise';
import { DataTypes, Sequelize } from 'sequelize';

import { SqlServer } from './server';
import { memoryData } from './testing/memory-sql';

const host = '127.0.0.1';
let server: SqlServer;
let port: number;

beforeAll(async () => {
  server = new SqlServer(await memoryData());
  port = await server.start({ host, port: 0 });
  const connection = await createConnection({ host, port, user: 'root' });
  for (const name of ['knex', 'kysely', 'sequelize']) await connection.query(`CREATE DATABASE ${name}`);
  await connection.end();
});

afterAll(() => server.stop());

/** One value of each kind that a driver converts. */
const PARCEL = {
  label: Buffer.from(Array.from({ length: 256 }, (_, byte) => byte)),
  sent: new Date('2024-02-29T23:59:58.123Z'),
  details: { sizes: [1, 2.5, null], note: 'é\'"\\😀' },
};

const KNEX_MIGRATIONS: Readonly<Record<string, Knex.Migration>> = {
  create: {
    up: (db) =>
      db.schema
        .createTable('depots', (table) => {
          table.increments();
          table.string('name').notNullable().unique().collate('utf8mb4_unicode_ci');
          table.enu('size', ['small', 'large']).defaultTo('small');
        })
        .createTable('parcels', (table) => {
          table.increments();
          table.integer('place').unsigned().references('depots.id').onDelete('CASCADE');
          table.binary('label');
          table.datetime('sent', { precision: 3 });
          table.json('details');
        }),
    down: (db) => db.schema.dropTable('parcels').dropTable('depots'),
  },
  rename: {
    up: (db) => db.schema.alterTable('parcels', (table) => table.renameColumn('place', 'depot')),
    down: (db) => db.schema.alterTable('parcels', (table) => table.renameColumn('depot', 'place')),
  },
};

test('Knex migrates, upserts, changes JSON, nests transactions, and rolls its migrations back', async () => {
  const migrationSource: Knex.MigrationSource<string> = {
    getMigrations: () => Promise.resolve(Object.keys(KNEX_MIGRATIONS)),
    getMigrationName: (name) => name,
    getMigration: (name) => Promise.resolve(KNEX_MIGRATIONS[name]!),
  };
  const connection = { host, port, user: 'root', database: 'knex' };
  const db = knex({ client: 'mysql2', connection, migrations: { migrationSource } });
  try {
    expect(await db.migrate.latest()).toEqual([1, ['create', 'rename']]);
    await db('depots').insert({ name: 'North' });
    await db('depots').insert({ name: 'NORTH', size: 'large' }).onConflict('name').merge(['size']);
    await db('parcels').insert({ ...PARCEL, depot: 1, details: JSON.stringify(PARCEL.details) });
    await expect(db('parcels').insert({ depot: 9 })).rejects.toMatchObject({ errno: 1452 });

    await db.transaction(async (outer) => {
      await outer('parcels').update({ details: db.jsonSet('details', '$.isPaid', true) });
      const inner = await outer.transaction();
      await inner('depots').delete();
      expect(await inner('parcels')).toEqual([]);
      await inner.rollback();
    });
    const large = db.with('large', db('depots').where({ size: 'large' })).from('large');
    expect(await large.join('parcels', 'depot', 'large.id').select('name', 'label', 'sent', 'details')).toEqual([
      { ...PARCEL, name: 'North', details: { ...PARCEL.details, isPaid: true } },
    ]);

    expect(await db.migrate.rollback()).toEqual([1, ['rename', 'create']]);
    expect(await db.schema.hasTable('depots')).toBe(false);
  } finally {
    await db.destroy();
  }
});

interface Tables {
  depot: { id: Generated<number>; name: string; visits: Generated<number> };
  parcel: { id: Generated<number>; depot: number; label: Buffer; sent: Date; details: string };
}

const KYSELY_MIGRATION: Migration = {
  async up({ schema }) {
    await schema
      .createTable('depot')
      .addColumn('id', 'integer', (column) => column.primaryKey().autoIncrement())
      .addColumn('name', 'varchar(20)', (column) => column.notNull().unique())
      .addColumn('visits', 'integer', (column) => column.defaultTo(1).check(sql`visits > 0`))
      .execute();
    await schema
      .createTable('parcel')
      .addColumn('id', 'serial', (column) => column.primaryKey())
      .addColumn('depot', 'integer', (column) => column.references('depot.id'))
      .addColumn('label', 'blob')
      .addColumn('sent', 'datetime(3)')
      .addColumn('details', 'json')
      .execute();
  },
  async down({ schema }) {
    for (const table of ['parcel', 'depot']) await schema.dropTable(table).execute();
  },
};

test('Kysely migrates once from two connections, inspects the schema, nests relations, and migrates down', async () => {
  const pool = createPool({ host, port, user: 'root', database: 'kysely' });
  const db = new Kysely<Tables>({ dialect: new MysqlDialect({ pool }) });
  const migrator = new Migrator({
    db,
    provider: { getMigrations: () => Promise.resolve({ first: KYSELY_MIGRATION }) },
  });
  try {
    const runs = await Promise.all([migrator.migrateToLatest(), migrator.migrateToLatest()]);
    expect(runs.flatMap(({ error, results }): unknown => error ?? results)).toMatchObject([{ status: 'Success' }]);
    expect(await db.introspection.getSchemas()).toContainEqual({ name: 'kysely' });
    expect(await db.introspection.getTables()).toMatchObject([
      { name: 'depot', columns: [{ isAutoIncrementing: true }, { isNullable: false }, { hasDefaultValue: true }] },
      { name: 'parcel' },
    ]);

    await db.transaction().execute(async (transaction) => {
      const visit = transaction.insertInto('depot').onDuplicateKeyUpdate({ visits: sql`visits + 1` });
      await visit.values([{ name: 'North' }, { name: 'South' }, { name: 'North' }]).execute();
      const parcel = { ...PARCEL, depot: 1, details: JSON.stringify(PARCEL.details) };
      await transaction.insertInto('parcel').values(parcel).execute();
    });
    await expect(db.deleteFrom('depot').execute()).rejects.toMatchObject({ errno: 1451 });
    expect(await db.selectFrom('parcel').selectAll().execute()).toMatchObject([PARCEL]);
    const depots = db.selectFrom('depot').select((builder) => {
      const parcels = builder.selectFrom('parcel').select('details').whereRef('parcel.depot', '=', 'depot.id');
      return ['visits', jsonArrayFrom(parcels).as('parcels')];
    });
    expect(await depots.orderBy('name').execute()).toEqual([
      { visits: 2, parcels: [{ details: PARCEL.details }] },
      { visits: 1, parcels: [] },
    ]);

    expect(await migrator.migrateTo(NO_MIGRATIONS)).toMatchObject({ results: [{ status: 'Success' }] });
    expect(await db.introspection.getTables()).toEqual([]);
  } finally {
    await db.destroy();
  }
});

const SEQUELIZE_MIGRATION = `
exports.up = async (schema, { BLOB, DATE, INTEGER, JSON, STRING, TEXT }) => {
  const id = { type: INTEGER, primaryKey: true, autoIncrement: true };
  await schema.createTable('depots', { id, title: TEXT });
  await schema.renameColumn('depots', 'title', 'name');
  await schema.changeColumn('depots', 'name', { type: STRING, unique: true });
  await schema.createTable('parcels', { id, label: BLOB, sent: DATE(3), details: JSON });
  await schema.addColumn('parcels', 'depotId', { type: INTEGER, references: { model: 'depots', key: 'id' } });
};
exports.down = async (schema) => {
  await schema.removeColumn('parcels', 'depotId');
  await schema.dropTable('depots');
  await schema.dropTable('parcels');
};`;

test('sequelize-cli migrates and undoes, and sync alters a foreign key of the migrated tables', async () => {
  const url = `mysql://root@${host}:${port}/sequelize`;
  const folder = mkdtempSync(join(tmpdir(), 'typekv-migrations-'));
  writeFileSync(join(folder, 'first.js'), SEQUELIZE_MIGRATION);
  const program = require.resolve('sequelize-cli/lib/sequelize');
  const run = (command: string): Promise<unknown> =>
    promisify(execFile)(process.execPath, [program, command, '--url', url, '--migrations-path', folder]);
  const db = new Sequelize(url, { logging: false, define: { timestamps: false } });
  try {
    await run('db:migrate');
    const Depot = db.define('depot', { name: { type: DataTypes.STRING, unique: true } });
    const Parcel = db.define('parcel', { label: DataTypes.BLOB, sent: DataTypes.DATE(3), details: DataTypes.JSON });
    Depot.hasMany(Parcel, { onDelete: 'CASCADE' });
    await Depot.create({ name: 'North', parcels: [PARCEL] }, { include: Parcel });
    await expect(Depot.destroy({ where: {} })).rejects.toMatchObject({ name: 'SequelizeForeignKeyConstraintError' });

    await db.sync({ alter: true });
    await Depot.upsert({ name: 'North' });
    const found = await Depot.findAll({ include: Parcel });
    expect(found.map((depot) => depot.toJSON())).toMatchObject([{ name: 'North', parcels: [PARCEL] }]);
    await Depot.destroy({ where: {} });
    expect(await Parcel.count()).toBe(0);

    await run('db:migrate:undo');
    expect(await db.getQueryInterface().showAllTables()).toEqual(['SequelizeMeta']);
  } finally {
    await db.close();
    rmSync(folder, { recursive: true });
  }
});
