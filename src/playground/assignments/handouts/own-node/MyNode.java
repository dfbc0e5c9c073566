// Your node. README.md explains the stages. Check your work with:
//
// minichain assignment own-node --mark "java MyNode.java"
import java.io.*;
import java.security.*;
import java.util.*;

public class MyNode {
    /**
     * Is called once for each event.
     *
     * For the line {"peer":"alice","id":7,"ping":{"tip":...}}, kind is "ping",
     * peer is "alice", and requestId is 7. To get other fields from the line,
     * use text, texts, list, number and isTrue.
     */
    static void handle(String kind, String line, String peer, long requestId) {
        // Write your code here.
    }

    // The rest is ready to use.

    static final List<String> outbox = new ArrayList<>();

    /** Sends a message. Write ' for each ", as in send("{'dial':'%s'}", address). */
    static void send(String form, Object... values) {
        outbox.add(String.format(Locale.ROOT, form, values).replace('\'', '"'));
    }

    /** Makes a list for send. listOf("{'raw':'%s'}", items) gives [{'raw':'00'},{'raw':'ff'}]. */
    static String listOf(String form, Collection<String> items) {
        StringJoiner result = new StringJoiner(",", "[", "]");
        for (String item : items) result.add(String.format(form, item));
        return result.toString();
    }

    /** Prints a note for yourself. Use it in place of System.out.println. */
    static void note(Object value) {
        System.err.println(value);
    }

    // These functions find a field by its name, however deep it is in the line.

    /** Returns the text of a field such as "genesis", or "" if there is none. */
    static String text(String line, String field) {
        List<String> all = texts(line, field);
        return all.isEmpty() ? "" : all.get(0);
    }

    /** Returns the texts of all fields with this name. Use it for "raw" and "address". */
    static List<String> texts(String line, String field) {
        return allBetween(line, "\"" + field + "\":\"", "\"");
    }

    /** Returns the items of a list of texts: "addresses", "locator", "hashes" or "ids". */
    static List<String> list(String line, String field) {
        List<String> lists = allBetween(line, "\"" + field + "\":[", "]");
        return allBetween(lists.isEmpty() ? "" : lists.get(0), "\"", "\"");
    }

    /** Returns the number of a field such as "now", or 0 if there is none. */
    static long number(String line, String field) {
        List<String> all = allBetween(line.replace('}', ','), "\"" + field + "\":", ",");
        return all.isEmpty() ? 0 : Long.parseLong(all.get(0));
    }

    /** Use it for "mine". */
    static boolean isTrue(String line, String field) {
        return line.contains("\"" + field + "\":true");
    }

    static List<String> allBetween(String line, String before, String after) {
        List<String> found = new ArrayList<>();
        int start = line.indexOf(before);
        while (start >= 0) {
            int end = line.indexOf(after, start + before.length());
            found.add(line.substring(start + before.length(), end));
            start = line.indexOf(before, end + after.length());
        }
        return found;
    }

    // Bytes. To compare two byte[], use Arrays.equals, or compare their hex texts with equals.

    static byte[] fromHex(String hex) {
        return HexFormat.of().parseHex(hex);
    }

    static String toHex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }

    /** Returns `length` bytes from position `start`. Throws IndexOutOfBoundsException if there are too few. */
    static byte[] slice(byte[] bytes, int start, int length) {
        Objects.checkFromIndexSize(start, length, bytes.length);
        return Arrays.copyOfRange(bytes, start, start + length);
    }

    static byte[] join(byte[]... parts) {
        ByteArrayOutputStream result = new ByteArrayOutputStream();
        for (byte[] part : parts) result.writeBytes(part);
        return result.toByteArray();
    }

    static byte[] reversed(byte[] bytes) {
        byte[] result = new byte[bytes.length];
        for (int i = 0; i < bytes.length; i++) result[i] = bytes[bytes.length - 1 - i];
        return result;
    }

    /** Returns the 32 bytes of hash(bytes), which is SHA-256 twice. */
    static byte[] hash256(byte[] bytes) {
        try {
            MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
            return sha256.digest(sha256.digest(bytes));
        } catch (NoSuchAlgorithmException error) {
            throw new IllegalStateException(error);
        }
    }

    /** Reads `length` bytes from position `start` as a little-endian number. */
    static long readNumber(byte[] bytes, int start, int length) {
        long number = 0;
        // A byte has a sign in Java. "& 0xff" turns it into a number from 0 to 255.
        for (int i = length - 1; i >= 0; i--) number = number * 256 + (bytes[start + i] & 0xff);
        return number;
    }

    /** Returns a number as 1 to 8 little-endian bytes. */
    static byte[] numberBytes(long number, int length) {
        byte[] bytes = new byte[length];
        for (int i = 0; i < length; i++) bytes[i] = (byte) (number >> (8 * i));
        return bytes;
    }

    public static void main(String[] args) throws IOException {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            // The kind is the name of the first field whose value is an object.
            int end = line.indexOf("\":{");
            String kind = line.substring(line.lastIndexOf('"', end - 1) + 1, end);
            handle(kind, line, text(line, "peer"), number(line, "id"));
            System.out.println("[" + String.join(",", outbox) + "]");
            System.out.flush();
            outbox.clear();
        }
    }
}
