// SPDX-License-Identifier: Apache-2.0
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Tools DIRECTORY: runs Kafka's tools in one JVM, since the drills would otherwise spend their time on starting them.
 * It reads a class and its arguments, each with a NUL, from the FIFO "request", and answers in "out", "err" and the
 * FIFO "status".
 */
public class Tools {
    private static final int RUNNING = -1;
    private static int status;

    private static void preventExit() throws ReflectiveOperationException {
        boolean hasMoved = Tools.class.getResource("/org/apache/kafka/common/utils/internals/Exit.class") != null;
        String exit = "org.apache.kafka.common.utils." + (hasMoved ? "internals.Exit" : "Exit");
        Class<?> procedure = Class.forName(exit + "$Procedure");
        Object note = Proxy.newProxyInstance(procedure.getClassLoader(), new Class<?>[] {procedure},
            (proxy, method, given) -> status = Math.max(status, (int) given[0]));
        Class.forName(exit).getMethod("setExitProcedure", procedure).invoke(null, note);
    }

    private static int run(String[] words) {
        status = RUNNING;
        try {
            Class.forName(words[0]).getMethod("main", String[].class)
                .invoke(null, (Object) Arrays.copyOfRange(words, 1, words.length));
        } catch (ReflectiveOperationException failure) {
            // A tool in Scala throws if its call of exit returns.
            if (status == RUNNING) {
                failure.printStackTrace();
                return 1;
            }
        }
        return Math.max(status, 0);
    }

    public static void main(String[] arguments) throws Exception {
        Path home = Path.of(arguments[0]);
        preventExit();
        ByteArrayOutputStream out = new ByteArrayOutputStream(), err = new ByteArrayOutputStream();
        System.setOut(new PrintStream(out));
        System.setErr(new PrintStream(err));
        while (true) {
            String[] words = Files.readString(home.resolve("request")).split("\0");
            out.reset();
            err.reset();
            int result = run(words);
            Files.write(home.resolve("out"), out.toByteArray());
            Files.write(home.resolve("err"), err.toByteArray());
            Files.writeString(home.resolve("status"), result + "\n");
        }
    }
}
