/** Types for the parts of bitcore-lib that the tests use. The package ships none. */
declare module 'bitcore-lib' {
  /** Transaction ids are hex strings in internal byte order. */
  export interface BitcoreMerkleBlock {
    readonly header: { readonly merkleRoot: Buffer };
    validMerkleTree(): boolean;
    filterdTxsHash(): string[];
    hasTransaction(id: string): boolean;
  }

  const bitcore: { readonly MerkleBlock: { fromBuffer(bytes: Buffer): BitcoreMerkleBlock } };
  export default bitcore;
}
