-- A database with everything that a dump must carry. The test adds the rows of `files`.
SET sql_mode = 'STRICT_TRANS_TABLES,NO_AUTO_VALUE_ON_ZERO';
CREATE TABLE shelves (
  id BIGINT UNSIGNED AUTO_INCREMENT PRIMARY KEY,
  label VARCHAR(20) COLLATE utf8mb4_general_ci NOT NULL UNIQUE COMMENT 'it''s ü',
  flags BIT(9) DEFAULT b'101',
  built YEAR
) AUTO_INCREMENT = 500;
INSERT INTO shelves VALUES (0, 'Zero 😀', 0x27, 1901), (7, 'quote '' \\ \0 ; -- */', DEFAULT, NULL);

-- The name sorts before that of the parent, so a dump creates and fills the child first.
CREATE TABLE `book ``list``` (
  id INT PRIMARY KEY,
  shelf BIGINT UNSIGNED REFERENCES shelves (id) ON DELETE SET NULL,
  price DECIMAL(30, 10) CHECK (price >= 0),
  weight DOUBLE,
  state ENUM('new', 'it''s used') DEFAULT 'new',
  tags SET('a', 'b c'),
  facts JSON,
  notes TEXT,
  bought DATE,
  seen TIMESTAMP(6) NULL,
  reading TIME(3),
  KEY (notes(4))
);
INSERT INTO `book ``list``` VALUES
  (1, 0, 12345678901234567890.0123456789, 5e-324, 'it''s used', 'a,b c', '{"a": [1, "\\""]}', 'two\r\nlines',
    '0000-00-00', '2020-02-29 01:02:03.000004', '-838:59:58.999'),
  (2, NULL, NULL, NULL, DEFAULT, '', NULL, 'NULL', NULL, NULL, NULL);

CREATE TABLE files (head VARBINARY(2) DEFAULT 0x00ff, body BLOB, western VARCHAR(256) CHARACTER SET latin1);

SET collation_connection = utf8mb4_general_ci;
CREATE VIEW placed AS SELECT b.id, label, 'a' = 'A' AS same FROM `book ``list``` b JOIN shelves s ON s.id = shelf;
CREATE VIEW counted AS SELECT COUNT(*) FROM placed;
