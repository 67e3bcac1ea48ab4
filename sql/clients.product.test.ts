/**
 * Goal: programs that use MySQL run on this server. Method: use the client mysql2 and the library Sequelize against a
 * server with in-memory data.
 */
import { type Connection, createConnection } from 'mysql2/promise';
import { DataTypes, Sequelize } from 'sequelize';

import { SqlServer } from './server';
import { memoryData } from './testing/memory-sql';

let server: SqlServer;
let port: number;
const connections: Connection[] = [];

beforeAll(async () => {
  server = new SqlServer(await memoryData());
  port = await server.start({ host: '127.0.0.1', port: 0 });
});

afterEach(() => Promise.all(connections.splice(0).map((connection) => connection.end())));
afterAll(() => server.stop());

async function connect(): Promise<Connection> {
  const connection = await createConnection({
    host: '127.0.0.1',
    port,
    user: 'root',
    database: 'test',
    supportBigNumbers: true,
  });
  connections.push(connection);
  return connection;
}

/** `query` sends the values as text in the statement, `execute` as parameters of a prepared statement. */
const METHODS = ['query', 'execute'] as const;

type Send = (sql: string, values?: (string | number | Date | Buffer | null)[]) => Promise<unknown>;

function sender(db: Connection, method: (typeof METHODS)[number]): Send {
  return async (sql, values = []) => (await (method === 'query' ? db.query(sql, values) : db.execute(sql, values)))[0];
}

const VALUES = {
  id: '9223372036854775807',
  small: -5,
  price: '12345678901234567890.10',
  ratio: 0.1,
  day: new Date(2024, 1, 29),
  at: new Date(2024, 1, 29, 23, 59, 58),
  name: "é'\\\n😀",
  data: Buffer.from([0, 255, 39, 92, 128]),
  nothing: null,
};

test.each(METHODS)('mysql2 reads the values that it wrote, with %s', async (method) => {
  const db = await connect();
  await db.query(`CREATE TABLE ${method}_values (id BIGINT PRIMARY KEY, small INT, price DECIMAL(30, 2), ratio DOUBLE,
    day DATE, at DATETIME, name VARCHAR(20), data VARBINARY(20), nothing INT)`);
  const marks = Object.keys(VALUES).fill('?').join();
  const send = sender(db, method);
  expect(await send(`INSERT INTO ${method}_values VALUES (${marks})`, Object.values(VALUES))).toMatchObject({
    affectedRows: 1,
  });
  expect(await send(`SELECT * FROM ${method}_values WHERE id = ?`, [VALUES.id])).toEqual([VALUES]);
  expect(
    await send(`SELECT id FROM ${method}_values WHERE data = ? AND at = ?`, [VALUES.data, VALUES.at]),
  ).toHaveLength(1);
});

test.each(METHODS)('mysql2 gets errors with their code and SQLSTATE, with %s', async (method) => {
  const db = await connect();
  await db.query(`CREATE TABLE ${method}_errors (id INT PRIMARY KEY)`);
  const send = sender(db, method);
  const insert = `INSERT INTO ${method}_errors VALUES (?)`;
  await send(insert, [1]);
  await expect(send(insert, [1])).rejects.toMatchObject({ code: 'ER_DUP_ENTRY', errno: 1062, sqlState: '23000' });
  await expect(send('SELECT * FROM nix')).rejects.toMatchObject({
    code: 'ER_NO_SUCH_TABLE',
    errno: 1146,
    sqlState: '42S02',
  });
  expect(await send(`SELECT * FROM ${method}_errors`)).toEqual([{ id: 1 }]);
});

test.each(METHODS)('counted rows, assignments and Unix times follow their parameters, with %s', async (method) => {
  const send = sender(await connect(), method);
  const numbers = '(SELECT 1 AS n UNION SELECT 2 UNION SELECT 3) AS numbers';
  for (const min of [1, 2]) {
    await send(`SELECT SQL_CALC_FOUND_ROWS n FROM ${numbers} WHERE n >= ? LIMIT 1`, [min]);
    expect(await send('SELECT FOUND_ROWS() AS found')).toEqual([{ found: 4 - min }]);
  }
  await send('SET @sum = 0');
  await send(`SELECT @sum := @sum + n * ? + 0.5 FROM ${numbers}`, [2]);
  expect(await send('SELECT CONCAT(@sum) AS sum, CONCAT(FROM_UNIXTIME(?)) AS at', [1_600_000_000])).toEqual([
    { sum: '13.5', at: '2020-09-13 12:26:40' },
  ]);
});

test('a transaction that mysql2 repeats after a conflict takes effect once', async () => {
  const [own, other] = [await connect(), await connect()];
  await own.query('CREATE TABLE accounts (id INT PRIMARY KEY, balance INT)');
  await own.query('INSERT INTO accounts VALUES (1, 100)');
  const add = async (meanwhile?: () => Promise<unknown>): Promise<void> => {
    await own.beginTransaction();
    await own.execute('UPDATE accounts SET balance = balance + ? WHERE id = 1', [5]);
    await meanwhile?.();
    await own.commit();
  };
  const conflict = add(() => other.execute('UPDATE accounts SET balance = balance * 2 WHERE id = 1'));
  await expect(conflict).rejects.toMatchObject({ code: 'ER_LOCK_DEADLOCK', errno: 1213, sqlState: '40001' });
  await add();
  expect((await other.query('SELECT balance FROM accounts'))[0]).toEqual([{ balance: 205 }]);
});

test('Sequelize creates tables, joins them, and rolls a transaction back', async () => {
  const sequelize = new Sequelize('test', 'root', '', { host: '127.0.0.1', port, dialect: 'mysql', logging: false });
  try {
    const Author = sequelize.define('Author', {
      id: { type: DataTypes.UUID, defaultValue: DataTypes.UUIDV4, primaryKey: true },
      name: { type: DataTypes.STRING, allowNull: false, unique: true },
      born: DataTypes.DATEONLY,
    });
    const Book = sequelize.define('Book', {
      title: DataTypes.STRING,
      price: DataTypes.DECIMAL(8, 2),
      isSold: DataTypes.BOOLEAN,
    });
    Author.hasMany(Book, { as: 'books', foreignKey: 'authorId' });
    Book.belongsTo(Author, { as: 'author', foreignKey: 'authorId' });
    await sequelize.sync();
    await sequelize.sync({ alter: true });

    const ann = await Author.create(
      { name: 'Ann', born: '1980-02-29', books: [{ title: 'One', price: '9.90', isSold: true }, { title: 'Two' }] },
      { include: 'books' },
    );
    await Author.create({ name: 'Bob' });
    await expect(Author.create({ name: 'Ann' })).rejects.toMatchObject({ name: 'SequelizeUniqueConstraintError' });

    const found = await Author.findAll({ include: { association: 'books', where: { isSold: true } } });
    expect(found.map((author) => author.toJSON())).toMatchObject([
      { name: 'Ann', born: '1980-02-29', books: [{ title: 'One', price: '9.90', isSold: true }] },
    ]);
    expect(
      await Author.findAndCountAll({ include: 'books', limit: 1, order: [['name', 'DESC']], distinct: true }),
    ).toMatchObject({
      count: 2,
      rows: [{ name: 'Bob', books: [] }],
    });

    expect(await Book.update({ price: 5 }, { where: { authorId: ann.get('id') } })).toEqual([2]);
    const failed = sequelize.transaction(async (transaction) => {
      await Book.update({ price: 1 }, { where: {}, transaction });
      await Author.destroy({ where: { name: 'Bob' }, transaction });
      expect(await Author.count({ transaction })).toBe(1);
      throw new Error('changed my mind');
    });
    await expect(failed).rejects.toThrow('changed my mind');
    expect([await Author.count(), await Book.sum('price')]).toEqual([2, 10]);
  } finally {
    await sequelize.close();
  }
});
