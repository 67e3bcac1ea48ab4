import { SqlServer } from '#sql/server';
import { memoryData } from '#sql/testing/memory-sql';

/** Runs `work` with a new server, whose data are in memory. */
export async function withMemoryServer<Result>(work: (port: number) => Promise<Result>): Promise<Result> {
  const server = new SqlServer(await memoryData());
  try {
    return await work(await server.start({ host: '127.0.0.1', port: 0 }));
  } finally {
    await server.stop();
  }
}
