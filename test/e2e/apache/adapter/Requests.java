package adapter;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;

/** Sends the adapter's own requests, and throws if a response has an error. */
final class Requests {
  static void send(Socket socket, AbstractRequest request) throws IOException {
    var header = new RequestHeader(request.apiKey(), request.version(), "adapter", 0);
    var body = request.serializeWithHeader(header);
    var frame = ByteBuffer.allocate(Integer.BYTES + body.remaining()).putInt(body.remaining()).put(body);
    socket.getOutputStream().write(frame.array());
    var input = new DataInputStream(socket.getInputStream());
    var response = AbstractResponse.parseResponse(ByteBuffer.wrap(input.readNBytes(input.readInt())), header);
    if (response.errorCounts().keySet().stream().allMatch(Errors.NONE::equals)) return;
    throw new IOException(request.apiKey() + " failed: " + response);
  }

  static void sendToController(KtsNode controller, AbstractRequest.Builder<?> request) throws IOException {
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), controller.controllerPort())) {
      Principals.authenticate(socket);
      send(socket, request.build());
    }
  }
}
