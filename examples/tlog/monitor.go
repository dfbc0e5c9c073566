// Monitor checks every leaf of a log, and that the log has only grown since the checkpoint saved in STATE-FILE.
// It then saves the new checkpoint in that file.
//
//	go run monitor.go http://localhost:8091/log STATE-FILE ORIGIN QUORUM VERIFIER-KEY...
//
// Give a read token as the URL's password (https://:TOKEN@host:8091/log), and on Linux a private authority in
// SSL_CERT_FILE.
package main

import (
	"crypto/ed25519"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"strconv"
	"strings"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"
)

func require(ok bool, reason any) {
	if !ok {
		log.Fatal("refused: ", reason)
	}
}
func must[T any](value T, err error) T { require(err == nil, err); return value }

// A member is a verifier key split into its three parts: name, key id and public key.
type member []string

func (m member) Name() string    { return m[0] }
func (m member) KeyHash() uint32 { return uint32(must(strconv.ParseUint(m[1], 16, 32))) }
func (m member) Verify(text, signature []byte) bool {
	require(len(signature) == 72, "a signature has the wrong length")
	signed := fmt.Sprintf("cosignature/v1\ntime %d\n%s", binary.BigEndian.Uint64(signature), text)
	return ed25519.Verify(must(base64.StdEncoding.DecodeString(m[2]))[1:], []byte(signed), signature[8:])
}

type server string

func (s server) get(path string) []byte {
	response := must(http.Get(string(s) + "/" + strings.NewReplacer("tile/8/data", "tile/entries", "tile/8", "tile").Replace(path)))
	defer response.Body.Close()
	require(response.StatusCode == 200, response.Status+" for "+path)
	return must(io.ReadAll(response.Body))
}
func (s server) Height() int                     { return 8 }
func (s server) SaveTiles([]tlog.Tile, [][]byte) {}
func (s server) ReadTiles(tiles []tlog.Tile) (data [][]byte, _ error) {
	for _, tile := range tiles {
		data = append(data, s.get(tile.Path()))
	}
	return data, nil
}

func open(checkpoint []byte) tlog.Tree {
	var members []note.Verifier
	for _, key := range os.Args[5:] {
		members = append(members, member(strings.SplitN(key, "+", 3)))
	}
	signed := must(note.Open(checkpoint, note.VerifierList(members...)))
	lines := strings.Split(signed.Text, "\n")
	require(lines[0] == os.Args[3] && len(signed.Sigs) >= must(strconv.Atoi(os.Args[4])), "the checkpoint belongs to another log or has too few signatures")
	return tlog.Tree{N: must(strconv.ParseInt(lines[1], 10, 64)), Hash: must(tlog.ParseHash(lines[2]))}
}

func main() {
	node := server(os.Args[1])
	checkpoint := node.get("checkpoint")
	tree, old := open(checkpoint), tlog.Tree{}
	hashes := tlog.TileHashReader(tree, node) // verifies each tile against the signed root
	if saved, err := os.ReadFile(os.Args[2]); !os.IsNotExist(err) {
		old = open(saved)
		require(tlog.CheckTree(must(tlog.ProveTree(tree.N, old.N, hashes)), tree.N, tree.Hash, old.N, old.Hash) == nil, "the log was rewritten")
	}
	for at := int64(0); at < tree.N; {
		tile, indexes := tlog.Tile{H: 8, L: -1, N: at / 256}, []int64{}
		for ; at < tree.N && tile.W < 256; at, tile.W = at+1, tile.W+1 {
			indexes = append(indexes, tlog.StoredHashIndex(0, at))
		}
		leaves := node.get(tile.Path())
		for _, hash := range must(hashes.ReadHashes(indexes)) {
			end := 2 + int(binary.BigEndian.Uint16(leaves))
			require(tlog.RecordHash(leaves[2:end]) == hash, "a leaf was changed")
			leaves = leaves[end:]
		}
	}
	require(os.WriteFile(os.Args[2], checkpoint, 0o644) == nil, "cannot save the checkpoint")
	fmt.Println("grown from", old.N, "to", tree.N, "leaves, root", tree.Hash)
}
