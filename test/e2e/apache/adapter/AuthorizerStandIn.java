package adapter;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;

/** Stands in for a node's Authorizer. Tests set up ACLs through the controller's, and wait for them on the brokers'. */
record AuthorizerStandIn(KtsNode node) {
  public List<AclBinding> acls(AclBindingFilter filter) {
    var acls = node.metadata.image().acls().acls().values();
    return acls.stream().map(StandardAcl::toBinding).filter(filter::matches).toList();
  }

  public Object createAcls(Object context, List<AclBinding> acls) throws IOException {
    var request = new CreateAclsRequestData().setCreations(acls.stream().map(CreateAclsRequest::aclCreation).toList());
    Requests.sendToController(node, new CreateAclsRequest.Builder(request));
    return acls.stream().map(acl -> CompletableFuture.completedFuture(AclCreateResult.SUCCESS)).toList();
  }

  public Object deleteAcls(Object context, List<AclBindingFilter> filters) throws IOException {
    var results = filters.stream()
        .map(filter -> acls(filter).stream().map(AclDeleteResult.AclBindingDeleteResult::new).toList())
        .map(matches -> CompletableFuture.completedFuture(new AclDeleteResult(matches)))
        .toList();
    var wireFilters = filters.stream().map(DeleteAclsRequest::deleteAclsFilter).toList();
    Requests.sendToController(node, new DeleteAclsRequest.Builder(new DeleteAclsRequestData().setFilters(wireFilters)));
    return results;
  }
}
