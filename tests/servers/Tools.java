// SPDX-License-Identifier: Apache-2.0
// Tools.java DIRECTORY: runs Kafka's tools in one JVM, since a drill with hundreds of calls would spend its time on their starts.
// It reads a class and its arguments, each with a NUL, from the FIFO "request", and answers in "out", "err" and the FIFO "status".
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.apache.kafka.common.utils.Exit;

public class Tools {
    private static int status;

    public static void main(String[] arguments) throws Exception {
        Path home = Path.of(arguments[0]);
        Exit.setExitProcedure((code, message) -> status = Math.max(status, code));
        ByteArrayOutputStream out = new ByteArrayOutputStream(), err = new ByteArrayOutputStream();
        System.setOut(new PrintStream(out));
        System.setErr(new PrintStream(err));
        while (true) {
            String[] words = Files.readString(home.resolve("request")).split("\0");
            status = 0;
            out.reset();
            err.reset();
            Class.forName(words[0]).getMethod("main", String[].class)
                .invoke(null, (Object) Arrays.copyOfRange(words, 1, words.length));
            Files.write(home.resolve("out"), out.toByteArray());
            Files.write(home.resolve("err"), err.toByteArray());
            Files.writeString(home.resolve("status"), status + "\n");
        }
    }
}
