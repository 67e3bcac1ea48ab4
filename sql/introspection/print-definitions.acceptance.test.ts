/** Goal: a dump restores a definition. Method: run what `SHOW CREATE` prints, and compare what it prints then. */
import { SqlClient } from '#sql/protocol/sql-client';
import { withMemoryServer } from '#sql/testing/golden/memory-server';

/** MariaDB 10.11 accepts this statement, too. */
const CHILD = `CREATE TABLE \`a\`\`b\` (
  \`id\` int unsigned NOT NULL AUTO_INCREMENT,
  \`parent\` int DEFAULT NULL,
  \`name\` varchar(9) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL DEFAULT 'it''s\\n\\\\😀' COMMENT 'a\\nb',
  \`size\` enum('s','x''l') DEFAULT 's',
  \`flags\` bit(3) DEFAULT b'101',
  \`bytes\` varbinary(4) DEFAULT 0x89C3A900,
  \`price\` decimal(5,2) DEFAULT '1.50' CHECK (price > 0),
  \`data\` json DEFAULT NULL,
  \`at\` timestamp(3) NULL DEFAULT CURRENT_TIMESTAMP(3) ON UPDATE CURRENT_TIMESTAMP(3),
  PRIMARY KEY (\`id\`),
  UNIQUE KEY \`by_name\` (\`name\`(3),\`size\`) COMMENT 'short',
  KEY \`by_parent\` (\`parent\`),
  CONSTRAINT \`to_parent\` FOREIGN KEY (\`parent\`) REFERENCES \`other\`.\`parent\` (\`id\`) ON DELETE SET NULL,
  CONSTRAINT \`small\` CHECK (price < 100)
) AUTO_INCREMENT=7 DEFAULT CHARSET=latin1 COLLATE=latin1_swedish_ci COMMENT='children'`;

test('SHOW CREATE prints every part of a definition', () =>
  withMemoryServer(async (port) => {
    const client = await SqlClient.connect(port);
    await client.query('CREATE DATABASE other');
    await client.query('CREATE TABLE other.parent (id INT PRIMARY KEY)');
    await client.query(CHILD);
    expect((await client.query('SHOW CREATE TABLE `a``b`')).rows).toEqual([['a`b', CHILD]]);
    client.close();
  }));
