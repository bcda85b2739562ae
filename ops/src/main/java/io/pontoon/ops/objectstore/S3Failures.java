package io.pontoon.ops.objectstore;

import io.pontoon.ops.objectstore.StoreException.Kind;
import java.net.UnknownHostException;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/**
 * Translates the SDK's exceptions into a cause and a remedy.
 *
 * @param address the store's, for messages
 */
@NullMarked
record S3Failures(String bucket, String address) {
  private static final int QUOTE_MAX = 600;
  private static final Pattern RIGHT = Pattern.compile("\\b(kms|s3|s3express|sts):[A-Z]\\w+");

  /** A kind of request, and the permission that it needs. */
  enum Action {
    READ("read", "s3:GetObject"),
    WRITE("write", "s3:PutObject"),
    LIST("list", "s3:ListBucket"),
    DELETE("delete", "s3:DeleteObject");

    private final String verb;
    private final String right;

    Action(String verb, String right) {
      this.verb = verb;
      this.right = right;
    }
  }

  private record Diagnosis(Kind kind, String text) {}

  StoreException of(Action action, String url, Exception failure) {
    Diagnosis found =
        failure instanceof AwsServiceException refusal
            ? ofReply(action, refusal)
            : ofConnection(failure);
    return found.kind() == Kind.MISSING
        ? StoreException.missing(url, failure)
        : new StoreException(
            found.kind(), "cannot " + action.verb + " " + url + ": " + found.text(), failure);
  }

  private Diagnosis ofReply(Action action, AwsServiceException refusal) {
    AwsErrorDetails details = refusal.awsErrorDetails();
    String code = details == null ? "" : Objects.toString(details.errorCode(), "");
    int status = refusal.statusCode();
    String message = details == null ? "" : Objects.toString(details.errorMessage(), "");
    String reply = " (" + ("HTTP " + status + " " + code).strip() + quoted(message) + "); ";
    if (code.equals("NoSuchBucket")) {
      return new Diagnosis(
          Kind.INVALID,
          "the bucket '%s' does not exist at %s; create it, or correct the URL"
              .formatted(bucket, address));
    } else if (status == 404 && action == Action.READ) {
      return new Diagnosis(Kind.MISSING, "");
    } else if (status == 507 || code.matches(".*(Quota|StorageFull|InsufficientStorage).*")) {
      return new Diagnosis(
          Kind.FULL,
          "the store is full"
              + reply
              + "free space, raise the quota, or run 'pontoon archive prune' with a lower"
              + " archive.retention");
    } else if (status == 301 || code.matches("AuthorizationHeaderMalformed|IllegalLocation.*")) {
      return new Diagnosis(
          Kind.INVALID, "the bucket is in another region" + reply + "set archive.region");
    } else if (code.equals("RequestTimeTooSkewed")) {
      return new Diagnosis(
          Kind.DENIED, "the store's clock differs from this machine's" + reply + "correct them");
    } else if (code.matches("InvalidAccessKeyId|SignatureDoesNotMatch|(Expired|Invalid)Token")) {
      return new Diagnosis(
          Kind.DENIED,
          "access denied, the credentials are wrong or have expired"
              + reply
              + "check AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or archive.credentials-file");
    } else if (status == 401 || status == 403) {
      return new Diagnosis(Kind.DENIED, "access denied" + reply + remedyOfDenial(action, message));
    } else if (status >= 500
        || status == 408
        || status == 429
        || code.matches("RequestTimeout|BadDigest|OperationAborted")) {
      return new Diagnosis(
          Kind.UNAVAILABLE,
          "the store at "
              + address
              + " is unavailable"
              + reply
              + "check its health and free space");
    }
    return new Diagnosis(
        Kind.INVALID,
        address + " rejects the request" + reply + "check archive.endpoint and archive.path-style");
  }

  private static String quoted(String message) {
    String line = message.replaceAll("\\p{Cntrl}+", " ").strip();
    return line.isEmpty()
        ? ""
        : ": \"" + line.substring(0, Math.min(QUOTE_MAX, line.length())) + '"';
  }

  /**
   * The remedy for a denied request. If the store's message names a permission, that one is
   * reported, because a request can need more than its usual permission.
   */
  private static String remedyOfDenial(Action action, String message) {
    Matcher named = RIGHT.matcher(message);
    String right = named.find() ? named.group() : action.right;
    String remedy = "give these credentials the permission " + right;
    return action == Action.WRITE && right.equals(action.right)
        ? remedy + "; if the bucket's policy requires an encryption header, set archive.sse"
        : remedy;
  }

  private Diagnosis ofConnection(Exception failure) {
    Throwable root = failure;
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      root = cause;
      if (cause instanceof StoreException own) {
        return new Diagnosis(own.kind(), String.valueOf(own.getMessage()));
      } else if (cause instanceof S3Credentials.UnobtainableException) {
        return new Diagnosis(Kind.DENIED, String.valueOf(cause.getMessage()));
      } else if (cause instanceof SSLHandshakeException) {
        return new Diagnosis(
            Kind.UNAVAILABLE,
            "TLS with %s failed (%s); for a private authority, set archive.ca-file"
                .formatted(address, cause.getMessage()));
      }
    }
    String reason =
        root instanceof UnknownHostException
            ? "unknown host " + root.getMessage()
            : Objects.toString(root.getMessage(), root.getClass().getSimpleName());
    return new Diagnosis(
        Kind.UNAVAILABLE,
        "the store at %s is unavailable (%s); check that it runs, and archive.endpoint"
            .formatted(address, reason));
  }
}
