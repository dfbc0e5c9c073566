// Reads lines "SIZE INDEX ROOT HASH..." about the log whose leaves are "leaf 0", "leaf 1" and so on. Checks each line with the
// tlog package of Go's checksum database, and prints the same line as computed by that package.
package main

import (
	"bufio"
	"fmt"
	"os"
	"strconv"
	"strings"

	"golang.org/x/mod/sumdb/tlog"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func leaf(index int64) []byte { return []byte(fmt.Sprint("leaf ", index)) }

func main() {
	var stored []tlog.Hash
	var leaves int64
	reader := tlog.HashReaderFunc(func(indexes []int64) (hashes []tlog.Hash, _ error) {
		for _, at := range indexes {
			hashes = append(hashes, stored[at])
		}
		return hashes, nil
	})
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		words := strings.Fields(lines.Text())
		size, index := must(strconv.ParseInt(words[0], 10, 64)), must(strconv.ParseInt(words[1], 10, 64))
		var given []tlog.Hash
		for _, word := range words[2:] {
			given = append(given, must(tlog.ParseHash(word)))
		}
		must(0, tlog.CheckRecord(given[1:], size, given[0], index, tlog.RecordHash(leaf(index))))
		for ; leaves < size; leaves++ {
			stored = append(stored, must(tlog.StoredHashes(leaves, leaf(leaves), reader))...)
		}
		fmt.Print(size, index, must(tlog.TreeHash(size, reader)))
		for _, hash := range must(tlog.ProveRecord(size, index, reader)) {
			fmt.Print(" ", hash)
		}
		fmt.Println()
	}
}
