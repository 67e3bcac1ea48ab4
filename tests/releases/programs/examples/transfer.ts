import { connect, textOf } from 'typekv';

async function main(): Promise<void> {
  const bank = await connect();
  await bank.put('alice', '100');
  await bank.put('bob', '0');

  const transfer = (amount: number): Promise<void> =>
    bank.transaction(async (transaction) => {
      const [alice, bob] = [await transaction.get('alice'), await transaction.get('bob')];
      const rest = Number(textOf(alice)) - amount;
      if (rest < 0) throw new Error('Alice does not have enough money.');
      await transaction.put('alice', String(rest));
      await transaction.put('bob', String(Number(textOf(bob)) + amount));
    });

  // These transactions conflict, because they write the same keys.
  await Promise.all([transfer(10), transfer(20), transfer(30)]);
  for await (const { key, value } of bank.scan()) console.log(textOf(key), textOf(value));
  await bank.close();
}

void main();
