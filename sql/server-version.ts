/** The version that the server reports. Clients choose their SQL dialect by its leading numbers. */
export const SERVER_VERSION = '8.0.11-TypeKV';
